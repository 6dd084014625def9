access control over HTTP rules without effect are stored with a warning:
  - - 'line 2: session "" matches only the empty name; use session_prefix "" to match all names'
