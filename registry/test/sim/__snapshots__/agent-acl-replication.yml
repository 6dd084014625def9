access control of two datacenters is copied from the primary one, to every agent, and goes on while that is lost:
  - tokens are replicated from datacenter "dc1"; bootstrap access control in that datacenter
