a member that no datagram reaches stays alive, and is named once for each change of port, the second time with what to look at:
  - - m2 is reached over TCP but not over UDP; this agent sends from another port now, as a restart may have left a stale entry in connection tracking there
    - "m2 is reached over TCP but not over UDP; another port did not help: see that firewalls and published ports let UDP port 8301 through, both ways"
