the status of a cluster has one service for names that differ in case alone, as DNS does:
  - Web on host1 is unhealthy and excluded from DNS
the status of a cluster does not miss its own host, whatever the catalog says of it:
  - Other agents cannot reach golden
