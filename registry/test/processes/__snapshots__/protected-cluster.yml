a cluster that begins protected lets servers and clients in with their tokens, each as often as it says:
  - |
    Error: <host1>:8501 does not let this host in: this join token is not known: it was used up, or removed; "registry secure join-token" makes a new one
  - |
    Error: <host1>:8501 does not let this host in: this join token is not known: it was used up, or removed; "registry secure join-token" makes a new one
a cluster that begins protected refuses hosts in words that say what to do, and never repeats the token:
  - |
    Error: <host1>:8501 does not belong to the cluster that made this join token: its authority has the fingerprint <fingerprint>, and the token names <fingerprint>. The token was not sent
  - |
    Error: cannot ask <host4>:8501: connect ECONNREFUSED <host4>:8501; a protected cluster serves HTTPS there, on addresses that other hosts reach (-client)
  - |
    Error: that host is no server of the cluster: ask one that "registry members" shows as a server
  - |
    Error: this is no join token: expected server.SECRET.FINGERPRINT or client.SECRET.FINGERPRINT, whole, as it was printed
  - |
    Error: <host1>:8501 does not let this host in: the name host2 is taken by a host that runs at <host2>; choose another one with -node
  - |
    Error: <host1>:8501 does not let this host in: this join token has expired; "registry secure join-token" makes a new one
