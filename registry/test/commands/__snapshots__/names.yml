names on the command line a key that was let in under such a name can be read and deleted, it alone:
  - |
    Error! Failed deleting: "app//one" cannot be used in an HTTP request: a name must not start with "/" or contain an empty, "." or ".." path segment
  - |
    Error! Failed deleting: ".." cannot be used in an HTTP request: a name must not start with "/" or contain an empty, "." or ".." path segment
names on the command line what was exported is imported again, whatever its keys are:
  - |
    Warning: the key "app//odd" cannot be used in a URL path, so most clients cannot read it
    Imported: app//odd
