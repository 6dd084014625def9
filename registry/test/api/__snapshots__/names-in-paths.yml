a name that is unclean in a path is refused where a client that follows would delete everything under another one:
  - nothing was deleted, because the key "b//" would be normalized to "b/" in a URL path; specify the exact key to delete
  - nothing was deleted, because the key "." would be normalized to "" in a URL path; specify the exact key to delete
  - nothing was deleted, because the key "a/.." would be normalized to "" in a URL path; specify the exact key to delete
