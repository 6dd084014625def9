what the start says of open ports for programs on this host alone there is no warning:
  - - "HTTP listening on 127.0.0.1:8500 (local connections only): clients can read and change all data"
    - DNS listening on 127.0.0.1:8600 (local connections only)
    - "Cluster ports listening on 10.0.77.22:8301: authentication is disabled"
what the start says of open ports an agent that checks sources lists them, and does not warn:
  - - "HTTP listening on 0.0.0.0:8500 (open to private addresses, members, 203.0.113.0/24): clients can read and change all data"
    - DNS listening on 0.0.0.0:8600 (open to anyone who can reach this host)
    - "Cluster ports listening on 10.0.77.22:8300, 8301, 8302 (open to private addresses, members, 203.0.113.0/24): authentication is disabled"
what the start says of open ports HTTP that is open to all gets one, unless tokens are needed:
  - anyone who can reach this host can read and change all cluster data over HTTP on port 8500; run "registry secure" to secure the running cluster, or use -client=127.0.0.1 to accept only local connections
  - - "HTTP listening on 0.0.0.0:8500 (open to anyone who can reach this host): requests need an ACL token; requests without a token use acl.tokens.default"
    - DNS listening on 0.0.0.0:8600 (open to anyone who can reach this host)
    - "Cluster ports listening on 10.0.77.22:8300, 8301, 8302: other agents need the gossip encryption key"
