who stands for election bootstrap is for a server without any state, and for a configuration that it votes in:
  - "Refused: cannot bootstrap: this server has state (term 1, last index 0)"
  - "Refused: cannot bootstrap: this server has state (term 1, last index 1)"
  - "Refused: cannot bootstrap without a cluster ID"
  - "Refused: cannot bootstrap: this server, b, is not among the voters"
  - "Refused: cannot bootstrap: the server list has duplicates: a, a"
who stands for election entries of another cluster are not taken:
  - "Error: assertion failed: entry 3 is of cluster xesx, but this server belongs to cluster test"
