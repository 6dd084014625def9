when a majority is lost for good one server goes on alone after a yes, with everything it has, and the others are taken in again:
  - 'Type "yes" to continue: Nothing was changed.'
when a majority is lost for good a folder that holds no log is refused:
  - -data-dir is required; specify the agent's data directory
  - "Error: <folder>/empty is not an agent's data directory"
raft/peers.json lets the servers in it go on with what they have, when two of three disks are lost:
  - '==> raft/peers.json in the data directory: server 1 of 1: expected an address as host:port, received "nonsense"; correct or delete the file'
  - "==> raft/peers.json in the data directory: this server (<id>) is not in the new server list: somebody; correct or delete the file"
  - '==> raft/peers.json in the data directory: the cluster had no server at 10.9.9.9:8300, so the ID is unknown; specify "id" and "address" for each server; correct or delete the file'
raft/peers.json where there is no log ends the start:
  - "==> raft/peers.json in the data directory: this data directory has no Raft log, so there is nothing to recover; correct or delete the file"
