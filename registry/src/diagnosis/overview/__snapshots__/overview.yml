the answers of the overview are all good with replicas, armed standbys, a floating address and a recent backup:
  - - Sites      Both sites are up
    - "           https://blog.example.com: up, checked through 3 proxies"
    - "           https://wiki.example.com: up, checked through 3 proxies"
    - Host loss  Recovers from the loss of any host in about 3 minutes, and may lose 5 minutes of writes
    - "           Without host2, blog-worker will restart on host1."
    - "           Without host3, blog-db will restart on host2 after about 3"
    - "             minutes, from the last backup."
    - Backups    Backed up 2 minutes ago
    - "           blog-db: 2 minutes ago, stored on host2"
the answers of the overview account for two voters:
  - - Host loss  Would not survive the loss of host1 or host2
    - "           Without host1 or host2, the cluster will have no quorum for"
    - "             failover and deployments."
    - "           Without host2, blog-worker will be down (the standby host1 cannot"
    - "             take over)."
    - "           Use three voting servers to keep a quorum. The third can be a"
    - "             tiny witness."
the answers of the overview account for a single proxy:
  - - "           https://blog.example.com: up, checked through 1 proxy"
    - "           https://wiki.example.com: up, checked through 1 proxy"
    - Host loss  Would not survive the loss of host1
    - "           Without host1, Traefik will run on no host."
    - '           To run Traefik on more hosts, run "docker rollcall init'
    - '             --floating-ip ADDRESS USER@HOST...", or use --entry-hook or'
    - "             --load-balancer."
the answers of the overview account for no proxy:
  - - Sites      Both sites are unchecked
    - "           https://blog.example.com: not checked, because no host runs"
    - "             Rollcall's Traefik"
    - "           https://wiki.example.com: not checked, because no host runs"
    - "             Rollcall's Traefik"
    - Host loss  Might not survive the loss of any one host
    - "           Without host1 or host2, blog-web and wiki-app will be reachable"
    - "             only at the addresses of other hosts."
    - "           Without host3, blog-web will be reachable only at the addresses"
    - "             of other hosts."
the answers of the overview account for no floating address:
  - - Host loss  Might not survive the loss of any one host
    - "           Without host1, host2 or host3, Traefik will be reachable only at"
    - "             the addresses of other hosts."
    - '           Unless you have a load balancer, run "docker rollcall init'
    - '             USER@HOST..." with a working --floating-ip or --entry-hook.'
the answers of the overview account for a dead proxy whose address does not move:
  - - Sites      Both sites are degraded
    - "           https://blog.example.com: degraded; no response at the address of"
    - "             host2"
    - "           https://wiki.example.com: degraded; no response at the address of"
    - "             host2"
    - Host loss  Might not survive the loss of any one host
    - "           Without host1, host2 or host3, Traefik will be reachable only at"
    - "             the addresses of other hosts."
    - '           Unless you have a load balancer, run "docker rollcall init'
    - '             USER@HOST..." with a working --floating-ip or --entry-hook.'
the answers of the overview account for a stopped keepalived:
  - - "           https://blog.example.com: up, checked through 2 proxies"
    - "           https://wiki.example.com: up, checked through 2 proxies"
    - Host loss  Might not survive the loss of host1
    - "           Without host1, Traefik will be reachable only at the addresses of"
    - "             other hosts."
    - '           Unless you have a load balancer, run "docker rollcall init'
    - '             USER@HOST..." with a working --floating-ip or --entry-hook.'
the answers of the overview account for a proxy without HTTPS:
  - - Sites      Both sites are degraded
    - "           https://blog.example.com: degraded; the address may lead to the"
    - "             wrong host"
    - "           https://wiki.example.com: degraded; the address may lead to the"
    - "             wrong host"
    - Host loss  Might not survive the loss of host1 or host3
    - "           Without host1 or host3, Traefik will serve no HTTPS on host2."
the answers of the overview account for a missing certificate:
  - - Sites      1 of 2 sites is degraded
    - "           https://blog.example.com: degraded; certificate problem on host2"
    - Host loss  Might not survive the loss of host1 or host3
    - "           Without host1 or host3, blog.example.com may be down (it fails"
    - "             its check on another host)."
the answers of the overview account for a site that fails everywhere:
  - - Sites      1 of 2 sites is down
    - "           https://blog.example.com: down"
    - "           https://wiki.example.com: up, checked through 2 proxies"
    - Host loss  Might not survive the loss of host1 or host2
    - "           Without host1 or host2, blog.example.com may be down (it fails"
    - "             its check on another host)."
the answers of the overview account for a stopped site checker:
  - - Sites      Both sites are unchecked
    - "           https://blog.example.com: not checked, because rollcall-entry"
    - "             does not report"
    - "           https://wiki.example.com: not checked, because rollcall-entry"
    - "             does not report"
    - Host loss  Would not survive the loss of host1
    - "           Without host1, Traefik will run on no host."
    - '           To run Traefik on more hosts, run "docker rollcall init'
    - '             --floating-ip ADDRESS USER@HOST...", or use --entry-hook or'
    - "             --load-balancer."
the answers of the overview account for a site without a check:
  - - Sites      1 of 2 sites is unchecked
    - "           https://wiki.example.com: not checked, because the check is"
    - "             turned off"
the answers of the overview account for a dependency on one host:
  - - Host loss  Would not survive the loss of host1
    - "           Without host1, blog-cache will be down (no replica or standby)."
    - '           Add "x-rollcall: {failover: true}" to the Compose file.'
the answers of the overview account for a missing route:
  - - Sites      1 of 2 sites is unchecked
    - "           https://blog.example.com: not checked, because status 404 may"
    - "             mean a missing route; set SERVICE_SITE_CHECK=/PATH"
the answers of the overview account for a published port beside a site:
  - - Host loss  Might not survive the loss of host2
    - "           Without host2, blog-worker will be reachable only at the"
    - "             addresses of other hosts."
the answers of the overview account for a floating address without a holder:
  - - Sites      Both sites are down
    - "           https://blog.example.com: down"
    - "           https://wiki.example.com: down"
    - Host loss  Might not survive the loss of any one host
    - "           Without host1, host2 or host3, Traefik may be down (0 hosts hold"
    - "             10.0.0.50)."
the answers of the overview account for a stopped service:
  - []
the answers of the overview account for a killed replica:
  - - Host loss  Would not survive the loss of host2
    - "           Without host2, wiki-app will be down (no replica is ready on"
    - "             another host)."
the answers of the overview account for a replica that fails its check:
  - - Host loss  Would not survive the loss of host2
    - "           Without host2, wiki-app will be down (no replica is ready on"
    - "             another host)."
the answers of the overview account for a replica without the route:
  - - Host loss  Would not survive the loss of host2
    - "           Without host2, wiki.example.com will be down (no container on"
    - "             another host)."
the answers of the overview account for replicas with published ports:
  - - Host loss  Might not survive the loss of host1 or host2
    - "           Without host1 or host2, api-app will be reachable only at the"
    - "             addresses of other hosts."
the answers of the overview account for replicas with separate data:
  - - Host loss  Might not survive the loss of host1 or host2
    - "           Without host1 or host2, wiki-db may be down (the other replicas"
    - "             have separate data)."
    - Backups    1 service has no backup
    - '           wiki-db: no backup is reported; if none is set up, add "backup:'
    - '             1h" to x-rollcall'
the answers of the overview account for an unarmed standby:
  - - Host loss  Would not survive the loss of host3
    - "           Without host3, blog-db will be down (the standby host2 is not"
    - "             armed)."
the answers of the overview account for a standby that refuses:
  - - Host loss  Would not survive the loss of host3
    - "           Without host3, blog-db will be down (the standby host2 cannot"
    - "             take over)."
the answers of the overview account for a stopped recovery process:
  - - Host loss  Might not survive the loss of host3
    - "           Without host3, blog-db may be down (rollcall-recovery does not"
    - "             report on host2)."
the answers of the overview account for a crashed owner:
  - - Sites      1 of 2 sites is degraded
    - "           https://blog.example.com: degraded; blog-db is unavailable"
    - Host loss  Might not survive the loss of host3
    - "           Without host3, blog-db may be down (not running properly now)."
the answers of the overview account for a stale backup:
  - - Host loss  Might not survive the loss of host3
    - "           Without host3, blog-db may be down (the standby host2 may lack a"
    - "             usable backup)."
    - Backups    1 backup needs attention
    - "           blog-db: 60 minutes ago, backup to host2 is overdue"
the answers of the overview account for a stale backup whose task is new:
  - - Host loss  Might not survive the loss of host3
    - "           Without host3, blog-db may be down (the standby host2 may lack a"
    - "             usable backup)."
    - Backups    1 backup needs attention
    - "           blog-db: 60 minutes ago, waiting for a new backup"
the answers of the overview account for a damaged backup:
  - - Host loss  Might not survive the loss of host3
    - "           Without host3, blog-db may be down (the standby host2 may lack a"
    - "             usable backup)."
    - Backups    1 backup needs attention
    - "           blog-db: 2 minutes ago, verification on host2 has failed"
the answers of the overview account for no first backup:
  - - Host loss  Might not survive the loss of host3
    - "           Without host3, blog-db may be down (the standby host2 may lack a"
    - "             usable backup)."
    - Backups    1 service has no backup
    - "           blog-db: waiting for the first backup"
the answers of the overview account for a lost standby:
  - - Sites      1 of 2 sites is degraded
    - "           https://blog.example.com: degraded; blog-worker is unavailable"
    - "           https://wiki.example.com: up, checked through 2 proxies"
    - Host loss  A takeover is in progress
    - Backups    1 backup needs attention
    - "           blog-db: 2 minutes ago, unreachable on host2"
the answers of the overview account for a service outside projects:
  - - '           For 1 service outside projects, run "registry what-if" on any'
    - "             host."
the answers of the overview account for a lost owner:
  - - Sites      1 of 2 sites is degraded
    - "           https://blog.example.com: degraded; blog-db is unavailable"
    - "           https://wiki.example.com: up, checked through 2 proxies"
    - Host loss  A takeover is in progress
the answers of the overview account for a lost host without a standby:
  - - Sites      1 of 2 sites is degraded
    - "           https://blog.example.com: degraded; blog-db is unavailable"
    - "           https://wiki.example.com: up, checked through 2 proxies"
    - Host loss  Affected by the loss of host3
    - "           Without host3, blog-db will be down (the standby host2 is not"
    - "             armed)."
the answers of the overview account for a lost spare host:
  - - Host loss  Recovers from the loss of another host in about 3 minutes, and may lose 5 minutes of
    - "           writes"
the answers of the overview account for a running takeover:
  - - Sites      1 of 2 sites is degraded
    - "           https://blog.example.com: degraded; blog-db is unavailable"
    - "           https://wiki.example.com: up, checked through 2 proxies"
    - Host loss  A takeover is in progress
the answers of the overview account for no leader:
  - - Sites      Unknown
    - "           https://blog.example.com: unknown"
    - "           https://wiki.example.com: unknown"
    - Host loss  Unknown
    - "           Without a leader, this host gets no current reports, and no"
    - "             service can fail over."
    - Backups    Unknown
    - "           blog-db: 2 minutes ago, current state unknown"
the answers of the overview account for a single relay:
  - - Host loss  Would not survive the loss of host1
    - "           Without host1, the private network will have no relay."
a site that is down during a failover is explained by the takeover, and the host is to be abandoned only if no standby takes over:
  - - "Traefik still runs on host1 and host2. The cluster still has a quorum (2 of 3 servers) and cannot tolerate another failure. blog.example.com is down. Wait, or take over at once with docker rollcall failover blog db. blog: failing over to host2, about 3 minutes left."
    - "Traefik still runs on host1 and host2. The cluster still has a quorum (2 of 3 servers) and cannot tolerate another failure. blog.example.com is down. blog: failing over to host2, about 10 seconds left."
