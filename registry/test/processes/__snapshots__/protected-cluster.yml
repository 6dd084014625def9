a cluster that begins protected lets servers and clients in with their tokens, each as often as it says:
  - |
    Error: <host1>:8501 rejected the join request: unknown join token: it has been used up or deleted; create a new token with "registry secure join-token"
  - |
    Error: <host1>:8501 rejected the join request: unknown join token: it has been used up or deleted; create a new token with "registry secure join-token"
a cluster that begins protected refuses hosts in words that say what to do, and never repeats the token:
  - |
    Error: <host1>:8501 does not belong to the cluster that issued this join token: its CA has the fingerprint <fingerprint>, but the token expects <fingerprint>. The token was not sent. If the cluster's secrets were rotated since, create a new token
  - |
    Error: cannot connect to <host4>:8501: connect ECONNREFUSED <host4>:8501; check that the cluster is secured, and that the server listens for HTTPS on an address that other hosts can reach (-client)
  - |
    Error: that host is not a server of the cluster; use a host that "registry members" lists as a server
  - |
    Error: invalid join token; copy the whole token, which has the form server.SECRET.FINGERPRINT or client.SECRET.FINGERPRINT
  - |
    Error: <host1>:8501 rejected the join request: the node name host2 is taken by a running host at <host2>; choose a different name with -node
  - |
    Error: <host1>:8501 rejected the join request: this join token has expired; create a new token with "registry secure join-token"
a host that joins the tunnel is told what is wrong with its options:
  - "Error: <forwarder> rejected the join request: the agent on host1 is reachable only through the tunnel; add --tunnel to scripts/join.sh. The join token is still valid"
  - -tunnel-port, -tunnel-endpoint, -tunnel-subnet and -tunnel-avoid require -tunnel-key
  - 'Error: invalid public key "": expected a WireGuard key of 44 characters, as "wg pubkey" prints'
  - 'Error: invalid port "udp": expected a number from 1 to 65535'
  - "Error: <forwarder> rejected the join request: no subnet is free for nas: other hosts and the routes of nas use all of 10.210.0.0/15; remove a route that overlaps this range, or an unused host"
