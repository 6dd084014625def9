the configuration of servers does not add a server that does not answer or belongs to another cluster:
  - - "server host2 (Addr: 10.0.0.2:8300) belongs to cluster other, not to this cluster (c), so its writes are not replicated here. Either it was started with -bootstrap, or one of the two clusters was recovered. To add the server, empty its data directory and start it without -bootstrap (to save its keys first, see docs/guides/backup-and-recovery.md)"
the configuration of servers removes a server without a member, unless the majority would stay the same:
  - - "removing server 10.0.0.2:8300 (id-host2): no member has this ID"
the configuration of servers forces a dead server to leave once another one is ready to vote, which is promoted then:
  - - "adding server host4 (Addr: 10.0.0.4:8300)"
  - - Attempting removal of failed server node host2
    - "removing server host2: it left"
    - server host4 has caught up, promoting it to voter
the configuration of servers removes no server while too few of the remaining ones answer; another change may go first:
  - - "postponed: removing server 10.0.0.2:8300: it left: 2 of the 4 voters in the new configuration would be unreachable: 10.0.0.4:8300, 10.0.0.5:8300"
the configuration of servers replaces the former id of a server that lost its disk, by its address:
  - - "removing server 10.0.0.2:8300 (id-host2): host2 replaces it"
    - "adding server host2 (Addr: 10.0.0.2:8300)"
    - server host2 has caught up, promoting it to voter
the configuration of servers replaces it also at another address, and when it did not answer at first:
  - - member 'host2' has a new node ID, marking it critical until the old server is removed
