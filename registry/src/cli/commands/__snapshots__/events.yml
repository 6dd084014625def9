events is a table that reads as sentences do:
  - - Time (ZONE)  Host   Event                   Cause
    - 2026-01-31 03:05:07  host1  failed                  no answer
    - 2026-01-31 03:05:07  host1  web (web-1) registered  container web started
    - 2026-01-31 03:05:07  host1  disk critical           full (4 times since 2026-01-31 03:05:07)
    - 2026-01-31 03:05:07  host1  lock on leader lost
    - 2026-01-31 03:05:07  host1  of-tomorrow
events calls a start no failure, and has calls of the API in words:
  - - 2026-01-31 03:05:07  host1  Docker starting             Docker's HEALTHCHECK has not passed yet
    - 2026-01-31 03:05:07  host1  host left maintenance mode  requested through the API from 10.0.0.7
events asks for the latest 50, or for all since a time:
  - - No matching events.
