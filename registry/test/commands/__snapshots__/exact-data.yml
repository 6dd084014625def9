stored data on the command line a key that starts with a slash is preferred to the key without it:
  - |
    Warning: using "/lead" instead of "lead", because a stored key has that name
    Success! Deleted key: /lead
