two datacenters -join-wan that nobody answers ends a fresh server, and says so:
  - - ==> no server of -join-wan answered; is one running there, and reachable at its WAN port?
