servers that are alone in their clusters and meet one of two goes, and writes that down before it starts again:
  - this server's cluster has no data and no other servers, so the server is restarting to join the cluster of host-a
  - this server's cluster has no data and no other servers, so the server is restarting to join the cluster of host-b
servers that are alone in their clusters and meet a key that is written while the other leader is asked keeps its cluster:
  - - this server holds keys, so it remains in a separate cluster from host-a (cluster c1). To join that cluster, save this server's keys with "registry kv export >keys-$(date +%s).json", stop the server, empty its data directory, start it with -retry-join=a, and restore the keys with "registry kv import @FILE"
