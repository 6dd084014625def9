the node file names the build that used it last to an older one, and has no build at first:
  - "TooNew: node.json in the data directory has format 2 because a newer version wrote it, but this version only supports format 1. Start Rollcall 0.4.0 or later. To roll back, use a copy of the data directory from before the upgrade, or an empty directory"
the node file an id without its log, or a log without its id, is refused:
  - "Corrupt: the log in the data directory (raft/) is gone, though this server is part of cluster c; restore it, or empty the whole data directory to come back as a new server"
  - "Corrupt: node.json is missing in the data directory, though there is a log (raft/) of the servers i at a:1; restore it, give the former id with -node-id, or empty the whole data directory to come back as a new server"
the node file a log is accepted only with the id that it was written under:
  - "Corrupt: the log in the data directory (raft/) is that of server x, and -node-id gives i: start it without -node-id, or with that id; or empty the whole data directory to come back as a new server"
  - "Corrupt: node.json is missing in the data directory, and -node-id gives y, which is none of the servers in its log (raft/), i at a:1: give the former id, restore node.json, or empty the whole data directory to come back as a new server"
