store refuses to apply an index twice or bytes that are no command, and is as it was:
  - "Error: assertion failed: apply out of order: 2 after 2"
