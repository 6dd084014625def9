the status of a unit promises a recovery for all running members, and survival for a project with only replicas:
  - - Sites      Both sites are up
    - "           https://blog.example.com: up, checked through 3 proxies"
    - "           https://wiki.example.com: up, checked through 3 proxies"
    - Host loss  Recovers from the loss of any host in about a minute, and may lose 2 minutes of writes
    - "           Without host2, blog-worker will restart on host1."
    - "           Without host3, blog-app, blog-db and blog-mail will restart on"
    - "             host2 after about a minute, from the last backup."
    - Backups    Backed up 60 seconds ago
    - "           blog-app: 60 seconds ago, stored on host2"
    - "           blog-db: 60 seconds ago, stored on host2"
    - "           blog-mail: 60 seconds ago, stored on host2"
    - "           blog-tool: 60 seconds ago, stored on host2"
    - Survives the loss of any one host
the status of a unit has one sentence in what-if:
  - - blog-app, blog-db and blog-mail would fail over to host2 after about a minute, from a backup that is now 60 seconds old.
the status of a unit has one problem for a missing standby, and one for failed backups:
  - - "The backup of blog to host2 has failed. On host3: the disk is full. The last backup on host2 was 2 minutes ago. $ docker rollcall backup now blog"
    - blog has no standby. No other host is suitable. If host3 fails, no other host starts the services with data. $ docker rollcall protect blog
the status of a unit leads with the takeover, its remaining time and its command, and has one problem:
  - - blog is failing over from host3 to host2, and should run again in about 40 seconds
    - Sites      1 of 2 sites is down
    - "           https://blog.example.com: down; blog-app, blog-db, blog-mail and"
    - "             blog-web are unavailable"
    - "           https://wiki.example.com: up, checked through 2 proxies"
    - Host loss  A takeover is in progress
    - Backups    Backed up 60 seconds ago
    - "           blog-app: 60 seconds ago, stored on host2"
    - "           blog-db: 60 seconds ago, stored on host2"
    - "           blog-mail: 60 seconds ago, stored on host2"
    - "           blog-tool: 60 seconds ago, stored on host2"
    - "host3 is unreachable (for 30 seconds). Traefik still runs on host1 and host2. Probably as a result, blog-web-host1 on host1 is unhealthy and blog-web-host2 on host2 is unhealthy. The cluster still has a quorum (2 of 3 servers) and cannot tolerate another failure. blog.example.com is down. Wait, or take over at once with docker rollcall failover blog. blog: failing over to host2, about 40 seconds left. $ docker rollcall failover blog"
the status of a unit has one problem while the members start, after the loss of a host:
  - - blog is failing over from host3 to host2, and should run again in about 10 seconds
    - "host3 is unreachable (for 30 seconds). Traefik still runs on host1 and host2. The cluster still has a quorum (2 of 3 servers) and cannot tolerate another failure. blog.example.com is down. blog: failing over to host2, about 10 seconds left. $ registry projects blog"
the status of a unit has one problem while the members start, in a handover:
  - - blog is failing over from host3 to host2, and should run again in about 10 seconds
    - "Services are leaving host3. The containers are starting on their new host. blog: failing over to host2, about 10 seconds left. $ registry projects blog"
the status of a unit has one problem after the takeover, ignores former hosts, and names the members in the history:
  - - "host3 is unreachable (for 0 seconds). Traefik still runs on host1 and host2. The cluster still has a quorum (2 of 3 servers) and cannot tolerate another failure. If host3 will not return, run docker rollcall host replace host3 USER@NEW. blog: failed over to host2; lost writes: up to 9 seconds. $ ping 10.0.0.9"
the status of a unit has a problem if the only backup is on the new owner:
  - - The only backup of blog is on host2, which also has the data. The last backup was 60 seconds ago. If host2 fails, the data and the backup are lost together. $ docker rollcall protect blog
the status of a unit has a problem, and blames no label, if the owner reports no backup:
  - - no backup is reported
    - host3 reports no backup of blog. Backups are set up, but the container rollcall-recovery may not be making them. $ docker logs --tail 20 rollcall-recovery
