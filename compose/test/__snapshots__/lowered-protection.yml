the protection of a project without a former setting refuses plan and up for a forgotten override file, and accepts the lines of either intention:
  - |-
    project shop no longer sets x-rollcall.failover, x-rollcall.backup and x-rollcall.keep-backups, which would end the failover of db and web, end the backups of db and delete the backups that are older than 30d. Check that no override file or variable is missing.
    To keep the protection, set:
      x-rollcall:
        failover: true
        takeover-after: 30s
        backup: 15m
        keep-backups: 1y
    To give it up, set:
      x-rollcall:
        failover: false
        backup: off
        keep-backups: 30d
    With only "failover: false", the backups continue.
the protection of a project without a former setting refuses plan and up for the key backup, and accepts the lines of either intention:
  - |-
    project shop no longer sets x-rollcall.backup, which would end the backups of db. Check that no override file or variable is missing.
    To keep the protection, set:
      x-rollcall:
        backup: 1h
    To give it up, set:
      x-rollcall:
        backup: off
the protection of a project without a former setting refuses plan and up for the labels, and accepts the lines of either intention:
  - |-
    project shop no longer sets the label rollcall.failover and the label rollcall.backup, which would end the failover of db and web and end the backups of db. Check that no override file or variable is missing.
    To keep the protection, set:
      services:
        db:
          labels:
            rollcall.failover: "exclusive"
            rollcall.max-data-loss: "15m"
            rollcall.backup: "5m"
        web:
          labels:
            rollcall.failover: "true"
    To give it up, set:
      services:
        db:
          labels:
            rollcall.failover: "false"
            rollcall.backup: "off"
        web:
          labels:
            rollcall.failover: "false"
the protection of a project without a former setting refuses to remove the service that backs up the data of another, and accepts the lines "To keep":
  - |-
    project shop no longer sets the label rollcall.backup of the removed service dump, which would end the backups of db. Check that no override file or variable is missing.
    To keep the protection, set:
      services:
        db:
          labels:
            rollcall.backup: "1h"
    To give it up, set:
      services:
        db:
          labels:
            rollcall.backup: "off"
the protection of a project without a former setting refuses to remove the service that backs up the data of another, and accepts the lines "To give":
  - |-
    project shop no longer sets the label rollcall.backup of the removed service dump, which would end the backups of db. Check that no override file or variable is missing.
    To keep the protection, set:
      services:
        db:
          labels:
            rollcall.backup: "1h"
    To give it up, set:
      services:
        db:
          labels:
            rollcall.backup: "off"
the protection of a project without a former setting beside an exclusive service accepts the lines that keep the protection:
  - |-
    project shop no longer sets x-rollcall.failover and x-rollcall.backup, which would end the failover of db and end the backups of db and mail. Check that no override file or variable is missing.
    To keep the protection, set:
      x-rollcall:
        failover: true
        backup: 2m
    To give it up, set:
      x-rollcall:
        failover: false
        backup: off
      services:
        mail:
          labels:
            rollcall.backup: "2m"
    The failover of mail needs backups. To end these backups, also set its label rollcall.failover to "false", and remove its label rollcall.max-data-loss.
    With only "failover: false", the backups continue.
the protection of a project when the backup before an update fails stops the update before any change, unless the printed command is used. A rollback continues:
  - |-
    cannot back up before the update: host1 does not respond.
    The update has not begun. Fix the cause, and run the command again. To deploy a hotfix without the backup, run:
      ROLLCALL_REQUIRE_BACKUP=0 docker rollcall compose up -d db
