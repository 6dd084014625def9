the possible loss of a unit with a mirror is the measured age in a power cut, and 15 seconds more for a host that is cut off:
  - - Sites      Both sites are up
    - "           https://blog.example.com: up, checked through 3 proxies"
    - "           https://wiki.example.com: up, checked through 3 proxies"
    - Host loss  Recovers from the loss of any host in about a minute, and may lose 20 seconds of writes
    - "           (35 seconds if the host is only cut off)"
    - "           Without host2, blog-worker will restart on host1."
    - "           Without host3, blog-db will restart on host2 after about a"
    - "             minute, from the mirror, and may lose 20 seconds of writes (35"
    - "             seconds if the host is only cut off)."
    - Backups    Backed up 10 minutes ago
    - "           blog-db: 10 minutes ago, stored on host2"
    - "warning: blog-db would fail over to host2 after about a minute, from the mirror, and could lose 20 seconds of writes (35 seconds if the host is only cut off)."
the possible loss of a unit with a mirror comes from the backups if a backup is newer by minutes, whose restore takes time:
  - - Sites      Both sites are up
    - "           https://blog.example.com: up, checked through 3 proxies"
    - "           https://wiki.example.com: up, checked through 3 proxies"
    - Host loss  Recovers from the loss of any host in about a minute plus the time of a restore, and may
    - "           lose 15 minutes of writes"
    - "           Without host2, blog-worker will restart on host1."
    - "           Without host3, blog-db will restart on host2 after about a minute"
    - "             plus the time of a restore, from the last backup."
    - Backups    Backed up 10 minutes ago
    - "           blog-db: 10 minutes ago, stored on host2"
the method of a mirror is said once for the projects that share it:
  - - The mirrors of blog and shop track the changed blocks
    - The mirror of wiki reads changed files in full, because the volume blog_data is on XFS
