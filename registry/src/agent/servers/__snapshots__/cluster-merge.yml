servers that are alone in their clusters and meet one of two goes, and writes that down before it starts again:
  - this server abandons its cluster, which holds nothing but itself, and starts again to join that of host-a
  - this server abandons its cluster, which holds nothing but itself, and starts again to join that of host-b
servers that are alone in their clusters and meet a key that is written while the other leader is asked keeps its cluster:
  - - this server holds keys, so it stays in its own cluster, beside that of host-a, c1. To bring it in, keep its keys with "registry kv export >keys.json", stop it, empty its data directory, start it with -retry-join=a, and give it the keys with "registry kv import @keys.json"
