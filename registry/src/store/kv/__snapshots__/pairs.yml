keys and values, packed take rows from outside only in order, and only whole:
  - 'Corrupt: expected a key after "b", received "b"'
  - 'Corrupt: expected a key after "b", received "a"'
  - 'Corrupt: expected a key after "b", received "a"'
