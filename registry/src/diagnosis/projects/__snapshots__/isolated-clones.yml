an isolated clone is listed with its source and the time of its data:
  - - Clones     1 isolated clone
    - "           tuesday: isolated clone of blog with the data of"
    - "             2026-01-27T09:00:00Z"
    - "           To delete a clone, run:"
    - "             docker rollcall compose -p tuesday down -v"
