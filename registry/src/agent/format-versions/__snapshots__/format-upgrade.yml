an agent that knows less than the level of the cluster is refused with both builds:
  - '"host4" runs an unknown version (data format level 1), but the cluster is at level 2; upgrade it to 0.2.0'
