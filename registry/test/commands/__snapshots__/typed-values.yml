values as people type them services register sends an address without quotes, and refuses one that is none:
  - |-
    Warning: -address must be an IP address or a host name, got "10.0.0.9/24"; write 10.0.0.9
    Registered service: db
  - |-
    Warning: -tag: "a,b" is treated as a single value; repeat the flag to pass multiple values
    Warning: -meta: "a=1,b=2" is treated as a single value; repeat the flag to pass multiple values
    Registered service: db
values as people type them kv import refuses JSON below a comment, and writes nothing:
  - |-
    Cannot unmarshal data: line 1: JSON does not allow comments; remove this comment
    Nothing was imported.
  - |-
    Cannot unmarshal data: line 1: JSON does not allow comments; remove this comment
    Nothing was imported.
  - |-
    Cannot unmarshal data: line 1: expected JSON, received "`"
    Nothing was imported.
values as people type them kv delete says that * is no wildcard, unless keys have it:
  - 'Error! No key starts with site/* because "*" is not a wildcard; use: kv delete -recurse site/'
values as people type them a flag with a typographic dash is no argument, except behind --:
  - "—recurse starts with a typographic dash; use a hyphen: -recurse"
values as people type them a token is found among quotes, line ends, comments, and the output of acl token create:
  - -token-file <folder>/file (which is empty)
values as people type them a file that is no snapshot is called what it is:
  - 'Error opening snapshot file: <folder>/file is JSON, not a snapshot; to load the output of "kv export", use "kv import"'
  - "Error opening snapshot file: <folder>/file is a zip archive; extract it and specify the snapshot file inside"
  - "Error opening snapshot file: <folder>/file has been decompressed; compress it again with gzip"
