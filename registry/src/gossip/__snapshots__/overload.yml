a pool under strain malformed packets cause a warning, at most one a minute, with the number of repeats:
  - - "dropped a datagram: not a gossip packet"
    - "dropped a datagram: not a gossip packet: 59 more within 60 s"
