Hits says that Redis has not been looked for, then that there is none:
  - - reason: Redis has not been looked up yet
    - reason: no Redis is registered in Consul
Hits counts in the Redis that appears, over one connection:
  - - "[redis] found at 10.0.77.16:10000"
Hits says that DNS could not be asked when that is why nothing is counted:
  - reason: the lookup of Redis failed (querySrv ETIMEOUT)
Hits says that Redis does not answer, and counts on when it does:
  - reason: Redis at 10.0.77.16:10000 is not responding (connect ECONNREFUSED)
