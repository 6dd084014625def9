options of messages and backups say what is wrong with them:
  - - 'notify.format: expected json, ntfy, slack, received "email"'
  - - "notify.url_file: expected the path of a file with the URL in it, received the URL itself"
  - - "notify.headers_file: expected the path of a file with the headers in it, received a header itself"
  - - "notify.url_file is not given: no messages are sent, and the other options of notify have no effect"
  - - backup.keep cannot be 0. Must be at least 1
    - backup.interval cannot be 10s. Must be at least 1m, or 0
  - - "backup.interval: there is no data directory to keep snapshots in; give backup.folder"
  - - "backup.interval has no effect here: only servers have all that belongs into a snapshot"
