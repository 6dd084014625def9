trees of keys are exported as text that is imported again:
  - |
    no changes; nothing was written
  - |
    line 2: expected KEY = VALUE, received "b"
    Nothing was imported.
trees of keys lose what a file does not have only in the folder of the file, and after a question:
  - |
    ~ app/color = blue, was red
    - app/old, was red
    + app/new = 1
    1 new, 1 changed, 1 deleted; nothing was written
  - |
    - app/old, was red
    These keys under app/ are not in DATA: 1 would be deleted. Cannot ask for confirmation without a terminal; use -yes to confirm. Nothing was changed.
  - 'These keys under app/ are not in DATA: 1 would be deleted. Type "yes" to continue: '
