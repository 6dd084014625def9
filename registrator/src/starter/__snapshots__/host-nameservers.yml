the name servers of the host, as the registry gets them stay while the file is gone, which is said once:
  - "the name servers of this host are not known: ENOENT: no such file or directory, open '/run/gone.conf'"
