passwords in the catalog are on no page, and Meta from variables is shown as such:
  - - region
    - eu from a container environment variable
    - region
