the leader tells each election once, with those who voted:
  - - type: event.add
      kind: leader-elected
      node: host1
      cause: elected in term 4 by host3 and itself
    - type: event.add
      kind: leader-elected
      node: host1
      cause: elected in term 6
the leader tells why the former leader does not lead any more:
  - - host2 transferred leadership; elected in term 4 by host3 and itself
    - host2 stopped sending heartbeats; elected in term 4 by host3 and itself
the leader tells why a member came, failed, came back and left:
  - - "member-left: its agent left the cluster; 1 instance deregistered with it"
    - "member-returned: its agent is reachable at 10.0.0.2"
    - "member-failed: unreachable from host1; its instance was removed from DNS"
    - "service-registered: "
    - "member-joined: its agent is reachable at 10.0.0.2"
