the settings of a project with a mirror mirror-interval is at most half of max-data-loss:
  - - |-
      x-rollcall.mirror-interval has no effect without failover. Add:
        x-rollcall:
          failover: true
    - x-rollcall.mirror-interval is "500ms"; expected a duration from 1s to 1h, such as 30s.
    - x-rollcall.mirror-interval is "2h"; expected a duration from 1s to 1h, such as 30s.
    - x-rollcall.mirror-interval is 10m, so a takeover could lose more than the 15m that max-data-loss allows. Set mirror-interval to at most 7m30s, or max-data-loss to at least 20m.
    - x-rollcall.mirror-interval is 31s, so a takeover could lose more than the 1m that max-data-loss allows. Set mirror-interval to at most 30s, or max-data-loss to at least 1m2s.
    - x-rollcall.max-data-loss is "little"; expected a duration from 1m to 366d, such as 15m.
the settings of a project with a mirror the default interval of the backups is 15m, which only the first "up" says:
  - - The backups of project shop now default to every 15m, because a takeover uses the standby's mirror. To change that interval, set x-rollcall.backup.
the settings of a project with a mirror max-data-loss can be 1m with any interval of the backups, with a warning:
  - - 'Warning: with a max-data-loss of 1m, the standby can refuse to take over from a host that fails during a restart or an upgrade, because that host counts as writing for another 5m. In that case, run "docker rollcall failover". To avoid that, set x-rollcall.max-data-loss to at least 6m.'
the settings of a project with a mirror max-data-loss does not replace the backups:
  - |-
    the unit of db, migrate, web and worker cannot fail over, because it has data, and backups are off. Set:
      x-rollcall:
        backup: 15m
