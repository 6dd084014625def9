a change of the servers that waits names who is silent and what is needed:
  - "MajorityUnheard: cannot remove server 10.0.0.b:8300: 10.0.0.c:8300 did not respond within 1000 ms, so only 1 of 2 voters would be reachable, and a quorum needs 2; nothing was changed"
