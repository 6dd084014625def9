progress appears after a second, says how far the work is, and disappears:
  - - "\rImporting: 1,000 of 100,000 keys, 1%, 3 minutes left\e[K"
    - "\rImporting: 50,000 of 100,000 keys, 50%, 4 seconds left\e[K"
