messages of Raft are taken from servers of this datacenter alone where these have certificates that name them:
  - "dropped a Raft message: the sender's certificate is not a server certificate for datacenter dc1"
