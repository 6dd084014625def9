the real disk creates the directory, and names it with the reason when it cannot be used:
  - "the data directory FOLDER/plain must be readable and writable by this user: CAUSE"
the real disk its lock keeps another process out and names the holder, until that process dies:
  - the data directory FOLDER is in use by pid PID on HOST; stop that process first, or choose a different directory with -data-dir
