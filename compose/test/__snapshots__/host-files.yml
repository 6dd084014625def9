a read-only path of the host without failover refuses to add the mount to a service whose host lacks the content:
  - |-
    Cannot place web: web has the label rollcall.host=host2; web mounts /srv/static, which is missing or empty on host2 and host3.
      - Change the label rollcall.host.
      - Copy /srv/static to each host that should run web, or remove the mount.
a read-only path of the host without failover does not block a service that already runs without the content, also after `down`:
  - "Warning: web mounts /srv/static, which is on host2, but missing or empty on host1. Copy the path to host1."
a read-only path of the host without failover prevents a restore if only the lost host may have had the content, unless it is a system file:
  - project shop mounts /srv/static from its host, which host2 lacks. Copy the files to host2, or create an empty directory if there were none, and run the command again.
