a data directory of which a part is gone is refused with the way out, and never a cluster without its data or a second vote:
  - "==> the log in the data directory (raft/) is that of server <id>, and -node-id gives <id>: start it without -node-id, or with that id; or empty the whole data directory to come back as a new server"
  - ==> node.json is missing in the data directory, though there is a log (raft/) of the servers <id> at <host1>:8300; restore it, give the former id with -node-id, or empty the whole data directory to come back as a new server
  - ==> node.json is missing in the data directory, though there is a log (raft/) of the servers <id> at <host1>:8300; restore it, give the former id with -node-id, or empty the whole data directory to come back as a new server
  - ==> the log in the data directory (raft/) is gone, though this server is part of cluster <id>; restore it, or empty the whole data directory to come back as a new server
