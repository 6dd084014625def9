several projects with failover get a warning, and another standby, if the standby lacks the memory for a takeover:
  - |-
    Warning: host2 has 2 GiB of memory free, but needs 3 GiB to take a over from host1.
    Other hosts have more room for standbys (host1 0, host2 1, host3 0). To use that room, run:
      docker rollcall protect
several projects with failover after a host has returned keep their hosts in `up`, and are even after the advice:
  - |-
    The projects are spread unevenly (host1 1, host2 0, host3 2). To even them out, run:
      docker rollcall failover --to host2 b
      docker rollcall protect
