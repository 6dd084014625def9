commands in a shell a snapshot goes through a pipe, and no file is called "-":
  - |
    Error opening snapshot file: marked.snap was corrupted by conversion to UTF-16, as happens with PowerShell's ">"; take a new snapshot with "snapshot save FILE" instead of redirecting the output
commands in a shell an agent starts although a word is not UTF-8, with a warning:
  - 'Warning: "-node-meta=by:J�rg" is not valid UTF-8, so it cannot be read correctly; encode it as UTF-8'
