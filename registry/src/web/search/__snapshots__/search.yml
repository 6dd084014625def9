the search shows the health of services and hosts:
  - - 3 matches for “web”
    - Enter opens web.
    - Services
    - ✕ web no instance answers, blue
    - ✓ web-admin 1 instance
    - Keys
    - apps/web/color
the search counts what it does not show, and says where all of it is:
  - 40 matches for “job”
the search proposes the nearest name when nothing is found:
  - - Nothing is called “rediss”
    - Did you mean redis?
  - - Nothing is called “<img>”
    - Part of a name is enough; values of keys and output of checks are not searched.
  - Search everything
