the interval of backups that take ten minutes is 50 minutes for all targets while the mirror works:
  - - kind: stretched
      text: every 50m instead of 15m while the mirror works, because the last two backups each took at least 10 minutes
