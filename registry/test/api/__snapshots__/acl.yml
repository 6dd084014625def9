access control over HTTP rules without effect are stored with a warning:
  - - 'line 2: session "" covers the empty name alone; session_prefix "" covers all'
