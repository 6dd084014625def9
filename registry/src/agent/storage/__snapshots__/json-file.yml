"a JSON file in the data directory is refused without its content when it is cut off: that may be a secret":
  - 'Corrupt: a.json in the data directory is not JSON: line 4: expected a text with its end on the same line and "\\" for a backslash; restore or remove it'
a JSON file in the data directory of a newer format is refused as such, unless its number is damaged; of format 1 it is as released:
  - "TooNew: a.json in the data directory has format 2, and this version of the program understands format 1: a newer version wrote it. Start that version again; to go back, use a data directory from before it, or an empty one"
a JSON file in the data directory is refused after an edit by hand, with advice, and accepted without its checksum:
  - 'Corrupt: a.json in the data directory fails its checksum: restore or remove it; or, if somebody changed it on purpose, leave in it only what stands behind "document", without that word and "checksum"'
