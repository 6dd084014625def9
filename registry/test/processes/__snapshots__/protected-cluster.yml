a cluster that begins protected lets servers and clients in with their tokens, each as often as it says:
  - |
    Error: <host1>:8501 rejected the join request: this join token is not known: it was used up, or removed; "registry secure join-token" makes a new one
  - |
    Error: <host1>:8501 rejected the join request: this join token is not known: it was used up, or removed; "registry secure join-token" makes a new one
a cluster that begins protected refuses hosts in words that say what to do, and never repeats the token:
  - |
    Error: <host1>:8501 does not belong to the cluster that issued this join token: its CA has the fingerprint <fingerprint>, but the token expects <fingerprint>. The token was not sent
  - |
    Error: cannot connect to <host4>:8501: connect ECONNREFUSED <host4>:8501; check that the cluster is secured, and that the server listens for HTTPS on an address that other hosts can reach (-client)
  - |
    Error: that host is not a server of the cluster; use a host that "registry members" lists as a server
  - |
    Error: this is no join token: expected server.SECRET.FINGERPRINT or client.SECRET.FINGERPRINT, whole, as it was printed
  - |
    Error: <host1>:8501 rejected the join request: the name host2 is taken by a host that runs at <host2>; choose another one with -node
  - |
    Error: <host1>:8501 rejected the join request: this join token has expired; "registry secure join-token" makes a new one
