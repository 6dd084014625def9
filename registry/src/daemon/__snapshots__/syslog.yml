the log for syslog reports a missing "logger":
  - '"logger" of util-linux cannot be started: spawn logger ENOENT'
