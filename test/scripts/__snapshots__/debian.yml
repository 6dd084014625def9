debian_install waits while another program has a lock of apt, and names the program:
  - "waiting: another program uses apt; trying again for up to 15 minutes (Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 7 (unattended-upgr))"
debian_install says what apt said when it fails:
  - could not install nosuch; the output of apt is in LOG
