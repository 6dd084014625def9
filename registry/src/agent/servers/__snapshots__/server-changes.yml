the configuration of servers does not add a server that does not answer or belongs to another cluster:
  - - "server host2 (Addr: 10.0.0.2:8300) belongs to another cluster, other, and not to ours, c: was it begun with -bootstrap, or was one of the two recovered? It comes in when its data directory is emptied and -bootstrap left out (docs/upgrade-and-recover.md says how to keep its keys); until then what it acknowledges is not known here"
the configuration of servers removes a server without a member, unless the majority would stay the same:
  - - "removing server 10.0.0.2:8300 (id-host2): no member has its id"
the configuration of servers forces a dead server to leave once another one is ready to vote, which is promoted then:
  - - "adding server host4 (Addr: 10.0.0.4:8300)"
  - - Attempting removal of failed server node host2
    - "removing server host2: it left"
    - server host4 has caught up, it votes now
the configuration of servers removes no server while too few of the remaining ones answer; another change may go first:
  - - "not yet: removing server 10.0.0.2:8300: it left: 2 of the 4 that would vote then do not answer, 10.0.0.4:8300, 10.0.0.5:8300"
the configuration of servers replaces the former id of a server that lost its disk, by its address:
  - - "removing server 10.0.0.2:8300 (id-host2): host2 replaces it"
    - "adding server host2 (Addr: 10.0.0.2:8300)"
    - server host2 has caught up, it votes now
the configuration of servers replaces it also at another address, and when it did not answer at first:
  - - member 'host2' is another agent now, critical until the former is no server any more
