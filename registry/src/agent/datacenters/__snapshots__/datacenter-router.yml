another datacenter whose servers have failed by gossip is an error at once, with their names:
  - "DatacenterLost: datacenter dc2 cannot be reached: all its servers have failed (s21.dc2, s22.dc2)"
  - "DatacenterLost: datacenter dc2 cannot be reached: all its servers have failed (s21.dc2, s22.dc2)"
"another datacenter does not get a write a second time if the relaying server stopped: it may have been executed":
  - "LeadershipLost: the request may or may not have been applied: 10.0.1.1:8300: this agent is shutting down; use another agent, or try again after it has restarted; check the result before you retry"
another datacenter whose address now belongs to a third datacenter does not execute the request:
  - "DatacenterLost: datacenter dc2 cannot be reached: s21.dc2: this agent is in datacenter dc3, but the request is for dc2"
