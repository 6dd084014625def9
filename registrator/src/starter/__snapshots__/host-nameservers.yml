the name servers of the host, as the registry gets them stay while the file is gone, which is said once:
  - "cannot determine this host's DNS servers: ENOENT: no such file or directory, open '/run/gone.conf'"
