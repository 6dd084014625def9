options of messages and backups say what is wrong with them:
  - - 'notify.format: expected json, ntfy, slack, received "email"'
  - - "notify.url_file: expected the path of a file that contains the URL, received the URL itself"
  - - "notify.headers_file: expected the path of a file that contains the headers, received a header"
  - - "notify.url_file is not set: no notifications are sent, and the other notify options have no effect"
  - - backup.keep cannot be 0. Must be at least 1
    - backup.interval cannot be 10s. Must be at least 1m, or 0
  - - "backup.interval: there is no data directory to store snapshots in; set backup.folder"
  - - "backup.interval has no effect on a client agent: only servers have all the data for a snapshot"
