scripts/upgrade.sh refuses --back before the first upgrade:
  - |
    scripts/upgrade.sh: cannot roll back, because this host has not been upgraded (the image rollcall/registry:former does not exist)
scripts/upgrade.sh quorum guard refuses to replace a voter while the cluster can lose no server:
  - "scripts/upgrade.sh: stopped waiting after 600 s: the cluster cannot tolerate a server failure (unhealthy: host3). Nothing was changed on this host. Try again later, or run scripts/upgrade.sh --now to upgrade without waiting"
scripts/upgrade.sh lock refuses while another host holds the lock, and leaves the lock to that host:
  - "scripts/upgrade.sh: stopped waiting after 600 s: host2 is being upgraded. Nothing was changed on this host. Try again later, or run scripts/upgrade.sh --now to upgrade without waiting"
scripts/upgrade.sh rollback starts the former image if the new registry stays unhealthy, and releases the lock:
  - "scripts/upgrade.sh: the new agent did not work (see above), so this host was rolled back to the previous version. Fix the error, then run this script again"
scripts/upgrade.sh rollback keeps the DNS standby if neither registry answers:
  - "scripts/upgrade.sh: the previous version of the agent does not work either: it is not responding. See docker logs registry"
