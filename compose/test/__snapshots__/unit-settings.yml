x-rollcall has defaults, and accepts the usual spellings:
  - - - |-
        x-rollcall is true; expected a mapping, such as:
          x-rollcall:
            failover: true
    - - |-
        x-rollcall is null; expected a mapping, such as:
          x-rollcall:
            failover: true
    - - |-
        x-rollcall is ["failover"]; expected a mapping, such as:
          x-rollcall:
            failover: true
    - - x-rollcall.failover is null; expected true or false.
    - - x-rollcall.failover is ""; expected true or false.
    - - x-rollcall.Failover is not a key of Rollcall. Use failover.
    - - |-
        x-rollcall.max-data-loss has no effect without failover. Add:
          x-rollcall:
            failover: true
    - - x-rollcall.backup is true; expected an interval from 1m to 366d, such as 15m, 1h or 1d, or "off".
    - - x-rollcall.takeover-after is 5; expected a duration from 20s to 1d, such as 1m.
    - - x-rolcall is not a key of Rollcall. Use x-rollcall.
x-rollcall names every obstacle at once, before any change:
  - |-
    x-rollcall.takeover_after is not a key of Rollcall. Use takeover-after.
    x-rollcall.takeover-after is "5s"; expected a duration from 20s to 1d, such as 1m.
    db cannot fail over, because it has data in the volume shop_rows, and its backups are off. Remove the label rollcall.backup.
    db cannot fail over, because db has the label rollcall.host=host1. Allow a second host. To deploy db without failover, add:
      services:
        db:
          labels:
            rollcall.failover: "false"
    worker cannot fail over, because privileged would bypass the fence of an exclusive service. Remove that setting. To deploy migrate, web and worker without failover, add:
      services:
        migrate:
          labels:
            rollcall.failover: "false"
        web:
          labels:
            rollcall.failover: "false"
        worker:
          labels:
            rollcall.failover: "false"
    front cannot fail over, because it mounts /var/run/docker.sock of its host. To deploy front without failover, add:
      services:
        front:
          labels:
            rollcall.failover: "false"
