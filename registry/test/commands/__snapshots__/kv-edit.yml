kv edit writes a value as it was saved, without the line end that editors add:
  - |
    ~ app/color = blue, was red
    Success! Keys written: 1
  - |
    Nothing was changed.
kv edit writes what changed in a tree, and asks before it deletes:
  - |
    ~ app/color = blue, was red
    - app/motd, was "Hello\n"
    + app/new = "a\nb"
    Nothing was written.
    Your text is kept in <file>
    "consul kv import -dry-run @<file>" shows how it differs from what there is.
  - - 'This deletes a key. Type "yes" to do it: '
kv edit opens the text again after a mistake, and keeps it when that is not wanted:
  - |
    elsewhere is not under app/
    Your text is kept in <file>
    "consul kv import -dry-run @<file>" shows how it differs from what there is.
kv edit does not write over what somebody else has written meanwhile, and keeps the text:
  - |
    ~ app/color = blue, was red
    Error! Failed writing app/color: somebody else has changed it meanwhile
    Nothing was written.
    Your text is kept in <file>
    "consul kv put app/color @<file>" writes it all the same.
  - |
    ~ app/color = blue, was red
    Error! Failed writing app/color: somebody else has changed it meanwhile
    Nothing was written.
    Your text is kept in <file>
    "consul kv import -dry-run @<file>" shows how it differs from what there is.
kv edit runs nothing that stands in a key, and says when the editor fails:
  - |
    Error! Nothing was written: the editor "'<folder>/my editor' --wait" exited with status 3
kv edit needs a terminal:
  - |
    Error! An editor needs a terminal. "kv put -cas" writes a value without one, "kv import" a tree.
