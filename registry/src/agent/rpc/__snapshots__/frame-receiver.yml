messages of Raft are taken from servers of this datacenter alone where these have certificates that name them:
  - "dropped a message of Raft: its certificate does not name a server of datacenter dc1"
