the client library refuses to watch what has no index, and to begin when it is already over:
  - "TypeError: this read cannot be watched: its answers have no index; repeat it instead"
the client library holds a lock until it is released, and its signal says when it is lost:
  - 'Error: the lock at "jobs/report" is lost: another client took it away'
the client library names a wrong address, and a limit that is none, before anything is sent:
  - "RangeError: limit: expected 1 or more, received 0"
