the log stream of the web UI names a silent host, goes on with the other host, and fills the gap later:
  - host1 is not responding. Its logs will continue when it responds.
the log stream of the web UI warns of an unreadable log, too many containers and changed hosts:
  - - Cannot read the log of web-1 on host1 (configured logging driver does not support reading). Retrying.
    - Following only 50 of 51 containers on host2. Select a service, or run "docker rollcall compose logs".
    - The hosts of the cluster have changed. Restart "docker rollcall ui" to see all logs.
