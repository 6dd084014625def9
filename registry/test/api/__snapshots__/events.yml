"filters of user events made to keep agents busy do not: what takes too long is no event of ours":
  - "ignoring an event whose filters cannot be evaluated: the regular expression is too expensive for a string of <number> characters: it takes up to <number> steps per character, and only <number> steps remain"
