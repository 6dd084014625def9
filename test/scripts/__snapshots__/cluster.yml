the decisions of the installer counts the quorum that remains without a server:
  - - "v: host1 is the last server, so removing it would end the cluster, with all keys, services and tokens"
    - "vv: warning: 1 of 2 servers will remain, with the only copy of all data. Whenever it is down, service names will not resolve and writes will fail"
    - "vx: the remaining servers would have no quorum (0 of 1 would be healthy, and 1 must be), so all writes would fail"
    - "vvv: 2 of 3 servers will remain. The cluster will not tolerate a failure: writes will fail while a server is down"
    - "xvv: 2 of 3 servers will remain. The cluster will not tolerate a failure: writes will fail while a server is down"
    - "vvx: the remaining servers would have no quorum (1 of 2 would be healthy, and 2 must be), so all writes would fail"
    - "vvvv: 3 of 4 servers will remain. The cluster will be able to tolerate 1 failure"
    - "vvvxx: the remaining servers would have no quorum (2 of 4 would be healthy, and 3 must be), so all writes would fail"
    - "vvnn: warning: host2 will be the only voter. Whenever it is down, writes will fail"
    - "nvx: host1 is not a voter, so the quorum does not change"
    - "vnn: host1 is the only voter, so all writes would fail on host2, host3. To keep the cluster, first run scripts/join.sh --vote on another host"
    - "vvvn: 2 of 3 voters will remain. The cluster will not tolerate a failure: writes will fail while a server is down"
the decisions of the installer moves a host into the tunnel only with all hosts in the private network:
  - all hosts must be in the private network. Run scripts/join.sh --network on c, d
the decisions of the installer lets a host give up its vote only if the other voters have a quorum:
  - - "v: host1 is the only voter. Run scripts/join.sh --vote on another host first"
    - "vn: host1 is the only voter. Run scripts/join.sh --vote on another host first"
    - "vv: host1 will give up its vote. Remaining voters: host2"
    - "vx: the remaining voters would have no quorum, because only 0 of 1 are healthy"
    - "vvx: the remaining voters would have no quorum, because only 1 of 2 are healthy"
    - "vvv: host1 will give up its vote. Remaining voters: host2, host3"
    - "nv: "
the decisions of the installer waits until a non-voting server is healthy and has no vote:
  - host1 is not a non-voting server yet, because it still has a vote. Check that the other voters are healthy
the decisions of the installer says why a host has no vote:
  - |-
    host2 has no vote yet, because a new server must first stay healthy for 10s
    host3 has no vote yet, because it has not caught up with the leader, or responds too slowly
    host4 has no vote yet, because the leader has not added it as a server. Check that the leader can reach it on TCP port 8300
a program of the installer ends the script and shows the error if the program crashes:
  - "refused: scripts/host/cluster.ts crashed; this is a bug, so please report it and include this output:"
