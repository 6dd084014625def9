the decisions of the installer counts the quorum that remains without a server:
  - - "v: host1 is the last server, so removing it would end the cluster, with all keys, services and tokens"
    - "vv: warning: 1 of 2 servers will remain, with the only copy of all data. Whenever it is down, service names will not resolve and writes will fail"
    - "vx: the remaining servers would have no quorum (0 of 1 would be healthy, and 1 must be), so all writes would fail"
    - "vvv: 2 of 3 servers will remain. The cluster will not tolerate a failure: writes will fail while a server is down"
    - "xvv: 2 of 3 servers will remain. The cluster will not tolerate a failure: writes will fail while a server is down"
    - "vvx: the remaining servers would have no quorum (1 of 2 would be healthy, and 2 must be), so all writes would fail"
    - "vvvv: 3 of 4 servers will remain. The cluster will be able to tolerate 1 failure"
    - "vvvxx: the remaining servers would have no quorum (2 of 4 would be healthy, and 3 must be), so all writes would fail"
    - "vvnn: warning: 1 of 2 servers will remain, with the only copy of all data. Whenever it is down, service names will not resolve and writes will fail"
    - "nvx: host1 is not a voter, so the quorum of the 2 servers does not change"
the decisions of the installer says why a host has no vote:
  - |-
    host2 has no vote yet, because a new server must first stay healthy for 10s
    host3 has no vote yet, because it has not caught up with the leader, or responds too slowly
    host4 has no vote yet, because the leader has not added it as a server. Check that the leader can reach it on TCP port 8300, and that it does not run an older release
a program of the installer ends the script and shows the error if the program crashes:
  - "scripts/test.sh: scripts/host/cluster.ts crashed (see above); this is a bug, so please report it and include the output"
