status with ten projects fits 30 lines of 100 columns while all is well:
  - |-
    All services are healthy

    Sites      All 10 sites are up
    Host loss  Recovers from the loss of any host in about a minute, and may lose 20 seconds of writes
               (35 seconds if the host is only cut off)
    Backups    Backed up 2 minutes ago

    PROJECT     STATE     HOST    STANDBY   POSSIBLE LOSS                NEWEST BACKUP
    blog        running   host1   host2     20 seconds (35 if cut off)   2 minutes ago
    chat        running   host1   host3     20 seconds (35 if cut off)   2 minutes ago
    forum       running   host3   host1     20 seconds (35 if cut off)   2 minutes ago
    gitea       running   host2   host1     20 seconds (35 if cut off)   2 minutes ago
    metrics     running   host2   host3     20 seconds (35 if cut off)   2 minutes ago
    nextcloud   running   host3   host2     20 seconds (35 if cut off)   2 minutes ago
    queue       running   host2   host1     20 seconds (35 if cut off)   2 minutes ago
    shop        running   host1   host3     20 seconds (35 if cut off)   2 minutes ago
    wiki        running   host2   host3     20 seconds (35 if cut off)   2 minutes ago
    wordpress   running   host2   host1     20 seconds (35 if cut off)   2 minutes ago
status with ten projects fits 30 lines of 100 columns during a takeover:
  - |-
    5 projects are failing over from host2, about 40 seconds left

    Sites      5 of 10 sites are down
    Host loss  A takeover is in progress
    Backups    2 backups need attention

    PROJECT     STATE          HOST    STANDBY             POSSIBLE LOSS                NEWEST BACKUP
    blog        running        host1   host2 (not ready)   unknown                      2 minutes ago
    chat        running        host1   host3               20 seconds (35 if cut off)   2 minutes ago
    forum       running        host3   host1               20 seconds (35 if cut off)   2 minutes ago
    gitea       failing over   host2   host1               20 seconds (35 if cut off)   2 minutes ago
    metrics     failing over   host2   host3               20 seconds (35 if cut off)   2 minutes ago
    nextcloud   running        host3   host2 (not ready)   unknown                      2 minutes ago
    queue       failing over   host2   host1               20 seconds (35 if cut off)   2 minutes ago
    shop        running        host1   host3               20 seconds (35 if cut off)   2 minutes ago
    wiki        failing over   host2   host3               20 seconds (35 if cut off)   2 minutes ago
    wordpress   failing over   host2   host1               20 seconds (35 if cut off)   2 minutes ago

    host2 is unreachable (for 30 seconds)
      Traefik still runs on host1 and host3. The cluster still has a quorum (2 of 3 servers) and cannot
      tolerate another failure. gitea.example.com, metrics.example.com, queue.example.com and 2 more are
      down. Wait, or take over at once with docker rollcall failover --from host2.
      PROJECT     STATE
      gitea       failing over to host1, about 40 seconds left
      metrics     failing over to host3, about 40 seconds left
      queue       failing over to host1, about 40 seconds left
      wiki        failing over to host3, about 40 seconds left
      wordpress   failing over to host1, about 40 seconds left
      > docker rollcall failover --from host2
status with ten projects fits 30 lines of 100 columns after a takeover:
  - |-
    One problem needs attention

    Sites      All 10 sites are up
    Host loss  Would not survive the loss of another host
    Backups    Backed up 4 minutes ago

    PROJECT     STATE     HOST    STANDBY             POSSIBLE LOSS                NEWEST BACKUP
    blog        running   host1   host3 (not ready)   20 seconds (35 if cut off)   4 minutes ago
    chat        running   host1   host3 (not ready)   20 seconds (35 if cut off)   4 minutes ago
    forum       running   host3   host1 (not ready)   20 seconds (35 if cut off)   4 minutes ago
    gitea       running   host1   host3 (not ready)   20 seconds (35 if cut off)   4 minutes ago
    metrics     running   host3   host1 (not ready)   20 seconds (35 if cut off)   4 minutes ago
    nextcloud   running   host3   host1 (not ready)   20 seconds (35 if cut off)   4 minutes ago
    queue       running   host1   host3 (not ready)   20 seconds (35 if cut off)   4 minutes ago
    shop        running   host1   host3 (not ready)   20 seconds (35 if cut off)   4 minutes ago
    wiki        running   host3   host1 (not ready)   20 seconds (35 if cut off)   4 minutes ago
    wordpress   running   host1   host3 (not ready)   20 seconds (35 if cut off)   4 minutes ago

    host2 is unreachable (for 2 minutes)
      Traefik still runs on host1 and host3. The cluster still has a quorum (2 of 3 servers) and cannot
      tolerate another failure. If host2 will not return, run docker rollcall host replace host2
      USER@NEW. Nothing fails over until host2 is back or replaced. Mirrors and backups continue, and
      the loss of a further host stops only the services on that host.
      PROJECT     STATE                  LOST WRITES
      gitea       failed over to host1   up to 12 seconds
      metrics     failed over to host3   up to 16 seconds
      queue       failed over to host1   up to 24 seconds
      wiki        failed over to host3   up to 32 seconds
      wordpress   failed over to host1   up to 36 seconds
      > on host1: ping 10.0.0.9
