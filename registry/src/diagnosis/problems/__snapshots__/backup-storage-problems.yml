earlier backups on the host that runs the data are a warning with both times and the command, and no alert at first:
  - stored on host3. Earlier backups, which reach back to 2026-11-30 00:00:00 UTC, are still on host2, which runs the data. The copy on another host reaches back to 2026-12-30 23:30:00 UTC. To copy the earlier backups now, run "docker rollcall protect my_shop"
earlier backups on the host that runs the data become a problem after four hours:
  - - Earlier backups of my_shop-db would be lost with host2. Earlier backups, which reach back to 2026-11-30 00:00:00 UTC, are still on host2, which runs the data. The copy on another host reaches back to 2026-12-30 23:30:00 UTC. $ docker rollcall protect my_shop
earlier backups on the host that runs the data are critical if they cannot be verified:
  - - "The earlier backups of my_shop-db on host2 cannot be verified. On host2: a pack is damaged. The last successful verification on host2 was 5 minutes ago. $ docker logs --tail 20 rollcall-recovery"
a receiver that lacks room is one critical problem for the project, in place of the failed uploads:
  - - host3 has no room for the backups of my_shop. The disk is full. Free some space. $ docker rollcall backup ls my_shop
    - "critical: no room on host3. The disk is full. Free some space"
