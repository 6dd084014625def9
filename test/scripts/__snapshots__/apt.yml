installing packages with apt on a host waits for dpkg's lock, and says so on standard output:
  - |
    waiting: another program uses apt; trying again for up to 5 minutes (Could not get lock /var/lib/dpkg/lock-frontend. It is held by process PID (python3))
installing packages with apt on a host gives up after five minutes, and names the holder of the lock:
  - |
    E: Could not get lock /var/lib/apt/lists/lock. It is held by process PID (python3)
    E: Unable to lock directory /var/lib/apt/lists/
    Wait until that process has ended, then try again. Do not delete the lock file.
    The output of apt is in /var/log/rollcall-apt.log
installing packages with apt on a host waits for cloud-init, which writes the sources:
  - |
    waiting: cloud-init still sets up this server; waiting for up to 5 minutes
