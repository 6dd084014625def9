a data directory of which a part is gone is refused with the way out, and never a cluster without its data or a second vote:
  - ==> the Raft log in the data directory (raft/) belongs to server <id>, but -node-id is <id>; start the server with the old ID or without -node-id, or empty the whole data directory to rejoin as a new server
  - ==> node.json is missing from the data directory, but there is a Raft log (raft/) for the servers <id> at <host1>:8300; restore the file, pass the old ID with -node-id, or empty the whole data directory to rejoin as a new server
  - ==> node.json is missing from the data directory, but there is a Raft log (raft/) for the servers <id> at <host1>:8300; restore the file, pass the old ID with -node-id, or empty the whole data directory to rejoin as a new server
  - ==> the Raft log (raft/) is missing from the data directory, but this server belongs to cluster <id>; restore the log, or empty the whole data directory to rejoin as a new server
