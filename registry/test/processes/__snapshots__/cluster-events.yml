events of a cluster reach a follower once each, also while its agent restarts and the leader is killed:
  - Reconnected to the agent.
