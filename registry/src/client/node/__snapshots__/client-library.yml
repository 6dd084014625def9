the client library refuses to watch what has no index, and to begin when it is already over:
  - "TypeError: this read cannot be watched because its responses have no index; poll it instead"
the client library holds a lock until it is released, and its signal says when it is lost:
  - 'Error: the lock at "jobs/report" was lost: another client released it or took it over'
the client library names a wrong address, and a limit that is none, before anything is sent:
  - "RangeError: limit: expected 1 or more, received 0"
