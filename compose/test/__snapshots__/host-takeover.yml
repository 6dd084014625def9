failover --from takes over all projects of a lost host, but only after a confirmation, and only once:
  - host1 runs no service with failover. To see where the projects run, use "docker rollcall status".
failover --from names an unknown host, and a project that cannot be combined with the option:
  - there is no host "host9". The hosts are host1, host2 and host3.
