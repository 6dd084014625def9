"a JSON file in the data directory is refused without its content when it is cut off: that may be a secret":
  - 'Corrupt: a.json in the data directory is not JSON: line 4: expected a string that ends on the same line and uses "\\" for a backslash; restore or remove it'
a JSON file in the data directory of a newer format is refused as such, unless its number is damaged; of format 1 it is as released:
  - "TooNew: a.json in the data directory has format 2 because a newer version wrote it, but this version only supports format 1. Start the newer version again. To roll back, use a copy of the data directory from before the upgrade, or an empty directory"
a JSON file in the data directory is refused after an edit by hand, with advice, and accepted without its checksum:
  - 'Corrupt: a.json in the data directory fails its checksum: restore or remove it; or, if somebody changed it on purpose, leave in it only what stands behind "document", without that word and "checksum"'
