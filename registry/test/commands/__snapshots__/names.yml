names on the command line a key that was let in under such a name can be read and deleted, it alone:
  - |
    Error! Failed deleting: "app//one" cannot be asked for over HTTP: expected a name that does not begin with "/" and has no empty, "." or ".." part
  - |
    Error! Failed deleting: ".." cannot be asked for over HTTP: expected a name that does not begin with "/" and has no empty, "." or ".." part
names on the command line what was exported is imported again, whatever its keys are:
  - |
    Warning: no path of a request can name "app//odd": most clients cannot read it
    Imported: app//odd
