the real disk creates the directory, and names it with the reason when it cannot be used:
  - "expected the data directory FOLDER/plain to be readable and writable by this user: CAUSE"
the real disk its lock keeps another process out and names the holder, until that process dies:
  - the data directory FOLDER is in use by pid PID on HOST; stop it first, or use another with -data-dir
