a change of the servers that waits names who is silent and what is needed:
  - "MajorityUnheard: cannot remove server 10.0.0.b:8300: 10.0.0.c:8300 did not answer within 1000 ms, so only 1 of the 2 that would vote then are there, and 2 are needed; nothing was changed"
