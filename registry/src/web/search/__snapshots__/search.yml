the search shows the health of services and hosts:
  - - 3 matches for “web”
    - Press Enter to open web.
    - Services
    - ✕ web no healthy instances, blue
    - ✓ web-admin 1 instance
    - Keys
    - apps/web/color
the search counts what it does not show, and says where all of it is:
  - 40 matches for “job”
the search proposes the nearest name when nothing is found:
  - - No matches for “rediss”
    - Did you mean redis?
  - - No matches for “<img>”
    - Try part of a name. Key values and check output are not searched.
  - Search everything
