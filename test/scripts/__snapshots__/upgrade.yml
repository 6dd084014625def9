scripts/upgrade.sh refuses --back before the first upgrade:
  - |
    scripts/upgrade.sh: there is no image rollcall/registry:former: no upgrade was made on this host
scripts/upgrade.sh quorum guard refuses to replace a voter while the cluster can lose no server:
  - "scripts/upgrade.sh: the cluster can lose no server, as host3 is not healthy, for 600 s. Nothing has changed on this host. Run this again later, or scripts/upgrade.sh --now, which does not wait"
scripts/upgrade.sh lock refuses while another host holds the lock, and leaves the lock to that host:
  - "scripts/upgrade.sh: host2 is being upgraded, for 600 s. Nothing has changed on this host. Run this again later, or scripts/upgrade.sh --now, which does not wait"
scripts/upgrade.sh rollback starts the former image if the new registry stays unhealthy, and releases the lock:
  - "scripts/upgrade.sh: the new registry did not work, see above; this host has the former one again. Run this again when the reason is gone"
scripts/upgrade.sh rollback keeps the DNS standby if neither registry answers:
  - "scripts/upgrade.sh: the former registry does not work either: it does not answer. Its last lines: docker logs registry"
