"filters of user events made to keep agents busy do not: what takes too long is no event of ours":
  - "ignoring an event whose filters cannot be evaluated: the expression takes too many steps with a text of <number> characters: up to <number> for each, and <number> are left"
