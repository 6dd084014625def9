the application says how often it was hit, and where that is kept:
  - |
    3 hits, counted in Redis at 10.0.77.17:10000.
  - |
    1 hit, counted in Redis at r:1.
the application says why nothing is counted, with a status that says so too:
  - |
    Hits are not counted: REASON.
