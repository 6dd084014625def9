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
    Your edits are saved in <file>
    Run "consul kv import -dry-run @<file>" to compare them with the stored keys.
  - - 'This deletes a key. Type "yes" to continue: '
kv edit opens the text again after a mistake, and keeps it when that is not wanted:
  - |
    elsewhere is not under app/
    Your edits are saved in <file>
    Run "consul kv import -dry-run @<file>" to compare them with the stored keys.
kv edit does not write over what somebody else has written meanwhile, and keeps the text:
  - |
    ~ app/color = blue, was red
    Error! Failed writing app/color: someone else changed the key while you were editing
    Nothing was written.
    Your edits are saved in <file>
    Run "consul kv put app/color @<file>" to write them anyway.
  - |
    ~ app/color = blue, was red
    Error! Failed writing app/color: someone else changed the key while you were editing
    Nothing was written.
    Your edits are saved in <file>
    Run "consul kv import -dry-run @<file>" to compare them with the stored keys.
kv edit runs nothing that stands in a key, and says when the editor fails:
  - |
    Error! Nothing was written: the editor "'<folder>/my editor' --wait" exited with status 3
kv edit needs a terminal:
  - |
    Error! Editing requires a terminal. In a script, use "kv put -cas" to write one key or "kv import" to write several.
