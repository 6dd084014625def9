the last test of a backup is shown for each place, with its date, its duration and its checks:
  - - Tests      1 backup test has failed
    - "           blog at s3:s3.example.com/backups: failed at 2026-12-30T00:00:00Z"
    - "             after 42 seconds; checked the test command of db; cause:"
    - "             <i>db</i> has exited"
    - "           blog on the hosts: passed at 2026-12-30T00:00:00Z after 42"
    - "             seconds; checked the test command of db; the health checks of db"
    - "             and web; the start of nginx"
  - - From: ""
      At: 2026-12-30T00:00:00Z
      DurationSeconds: 42
      BackupAt: 2026-12-29T00:00:00Z
      Checked: the test command of db; the health checks of db and web; the start of nginx
      Failure: ""
    - From: s3:s3.example.com/backups
      At: 2026-12-30T00:00:00Z
      DurationSeconds: 42
      BackupAt: 2026-12-29T00:00:00Z
      Checked: the test command of db
      Failure: <i>db</i> has exited
the last test of a backup is a problem with an alert for each place where the test has failed:
  - - "failed-backup-test/blog/s3:s3.example.com/backups (critical): The backup of blog at s3:s3.example.com/backups has failed its test. A restore may fail in the same way: <i>db</i> has exited. Fix the cause, and repeat the test. $ docker rollcall backup test blog --from s3:s3.example.com/backups"
    - "failed-backup-test/blog (critical): The backup of blog on the hosts has failed its test. A restore may fail in the same way: <i>db</i> has exited. Fix the cause, and repeat the test. $ docker rollcall backup test blog"
the last test of a backup is overdue only with test-backups, when no place has a recent result:
  - - "overdue-backup-test/blog (warning): The backup test of blog is overdue. The last test ended 8 days ago, but x-rollcall.test-backups expects a test every 7 days. Check the schedule that runs the test. $ docker rollcall backup test blog"
