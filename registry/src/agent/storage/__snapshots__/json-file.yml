"a JSON file in the data directory is refused without its content when it is cut off: that may be a secret":
  - 'Corrupt: a.json in the data directory is not valid JSON: line 4: expected a string that ends on the same line and uses "\\" for a backslash; restore or delete the file'
a JSON file in the data directory of a newer format is refused as such, unless its number is damaged; of format 1 it is as released:
  - "TooNew: a.json in the data directory has format 2 because a newer version wrote it, but this version only supports format 1. Start the newer version again. To roll back, use a copy of the data directory from before the upgrade, or an empty directory"
a JSON file in the data directory is refused after an edit by hand, with advice, and accepted without its checksum:
  - 'Corrupt: a.json in the data directory has an invalid checksum; restore or delete the file. If you edited it on purpose, replace its contents with only the value of its "document" field'
