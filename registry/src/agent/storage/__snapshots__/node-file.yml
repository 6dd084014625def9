the node file names the build that used it last to an older one, and has no build at first:
  - "TooNew: node.json in the data directory has format 2 because a newer version wrote it, but this version only supports format 1. Start Rollcall 0.4.0 or later. To roll back, use a copy of the data directory from before the upgrade, or an empty directory"
the node file an id without its log, or a log without its id, is refused:
  - "Corrupt: the Raft log (raft/) is missing from the data directory, but this server belongs to cluster c; restore the log, or empty the whole data directory to rejoin as a new server"
  - "Corrupt: node.json is missing from the data directory, but there is a Raft log (raft/) for the servers i at a:1; restore the file, pass the old ID with -node-id, or empty the whole data directory to rejoin as a new server"
the node file a log is accepted only with the id that it was written under:
  - "Corrupt: the Raft log in the data directory (raft/) belongs to server x, but -node-id is i; start the server with the old ID or without -node-id, or empty the whole data directory to rejoin as a new server"
  - "Corrupt: node.json is missing from the data directory, and -node-id y does not match any server in the Raft log (raft/): i at a:1; pass the old ID, restore node.json, or empty the whole data directory to rejoin as a new server"
