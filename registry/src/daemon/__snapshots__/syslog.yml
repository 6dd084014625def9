the log for syslog reports a missing "logger":
  - 'cannot start "logger" (from util-linux): spawn logger ENOENT'
