two datacenters -join-wan that nobody answers ends a fresh server, and says so:
  - - ==> No -join-wan address responded. Check that a server is running there and that its WAN port is reachable
