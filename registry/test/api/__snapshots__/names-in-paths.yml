a name that is unclean in a path is refused where a client that follows would delete everything under another one:
  - 'nothing was deleted: in a path the key "b//" is "b/"; give the key that is meant'
  - 'nothing was deleted: in a path the key "." is ""; give the key that is meant'
  - 'nothing was deleted: in a path the key "a/.." is ""; give the key that is meant'
