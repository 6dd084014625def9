an agent that knows less than the level of the cluster is refused with both builds:
  - '"host4" runs Rollcall 0.1.0 (data format level 1), but the cluster is at level 2; upgrade it to 0.2.0'
