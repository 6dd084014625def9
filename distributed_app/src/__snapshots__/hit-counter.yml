Hits says that Redis has not been looked for, then that there is none:
  - - reason: Redis has not been looked for yet
    - reason: no Redis is registered in Consul
Hits counts in the Redis that appears, over one connection:
  - - "[redis] found at 10.0.77.16:10000"
Hits says that DNS could not be asked when that is why nothing is counted:
  - reason: the registry could not be asked for Redis (querySrv ETIMEOUT)
Hits says that Redis does not answer, and counts on when it does:
  - reason: Redis at 10.0.77.16:10000 does not answer (connect ECONNREFUSED)
