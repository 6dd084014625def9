the log takes only the next entry, and no falling terms:
  - "Error: assertion failed: entry 4 appended after 2"
  - "Error: assertion failed: entry 3 of term 1 after one of term 2"
the log truncates its end, but never beyond its start:
  - "Error: assertion failed: truncate from 1, but the log starts after 1"
