a full disk makes the only server refuse writes with the reason; everything else goes on, and writes do when there is room:
  - "Refused: the disk of the leader, 10.0.0.1:8300, is full: nothing can be written before there is room in its data directory. Reads and DNS go on, and writes do by themselves when there is"
  - - "[error] raft: the disk of the data directory is full: make room there. Reads and DNS go on; writing is tried again every second"
    - "[info] raft: there is room on the disk of the data directory again"
