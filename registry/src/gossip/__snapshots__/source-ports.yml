a member that no datagram reaches stays alive, and is named once for each change of port, the second time with what to look at:
  - - m2 is reachable over TCP, but not over UDP; switching to a new source port, because a restart may have left a stale connection tracking entry on that host
    - m2 is reachable over TCP, but not over UDP; changing the source port did not help, so check that firewalls and published ports allow UDP port 8301 in both directions
