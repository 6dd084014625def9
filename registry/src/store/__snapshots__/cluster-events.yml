the log of cluster events says what is new about an instance that was there already:
  - new port 8081; new tags blue
the log of cluster events tells which keys a session lost, but not when its owner ended it:
  - - "3 more keys; session job 2 ended: host n1 left"
    - "session job 1 ended: it was not renewed in time"
