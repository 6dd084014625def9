an agent that knows less than the level of the cluster is refused with both builds:
  - '"host4" runs Rollcall 0.1.0, which knows level 1, and this cluster is at level 2: start Rollcall 0.2.0 there'
