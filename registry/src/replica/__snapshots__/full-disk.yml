a full disk makes the only server refuse writes with the reason; everything else goes on, and writes do when there is room:
  - "Refused: the disk of the leader (10.0.0.1:8300) is full; free some space for its data directory. Reads and DNS still work, and writes resume automatically once there is space"
  - - "[error] raft: the disk that holds the data directory is full; free some space. Reads and DNS still work, and writes are retried every second"
    - "[info] raft: the disk that holds the data directory has free space again"
