keyring files take precedence over another given key, with a warning; files of Consul are accepted:
  - - "WARNING: LAN keyring exists but -encrypt given, using keyring: the -encrypt key is not in the keyring. To use that key instead, delete serf/local.keyring from the data directory"
keyring files are not quoted in the log when they are invalid JSON:
  - "Corrupt: serf/local.keyring in the data directory is not a JSON list of keys; restore the file, or delete it and pass the key with -encrypt; the error is in line 1"
keyring files with "" in it are refused, and the message says what to do:
  - "Corrupt: serf/local.keyring in the data directory is not a JSON list of keys; restore the file, or delete it and pass the key with -encrypt; the error is in line 1"
keyring files with "{}" in it are refused, and the message says what to do:
  - "Corrupt: serf/local.keyring in the data directory is not a list of keys; restore the file, or delete it and pass the key with -encrypt"
keyring files with "[]" in it are refused, and the message says what to do:
  - "Corrupt: serf/local.keyring in the data directory is not a list of keys; restore the file, or delete it and pass the key with -encrypt"
keyring files with "[1]" in it are refused, and the message says what to do:
  - "Corrupt: serf/local.keyring in the data directory is not a list of keys; restore the file, or delete it and pass the key with -encrypt"
keyring files with "[\"AAAA\"]" in it are refused, and the message says what to do:
  - "Corrupt: serf/local.keyring in the data directory contains an invalid key: key size must be 16, 24 or 32 bytes; restore the file, or delete it and pass the key with -encrypt"
keyring files with "[\"AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=\"" in it are refused, and the message says what to do:
  - "Corrupt: serf/local.keyring in the data directory is not a JSON list of keys; restore the file, or delete it and pass the key with -encrypt; the error is in line 1"
keyring files with "\"AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=\"" in it are refused, and the message says what to do:
  - "Corrupt: serf/local.keyring in the data directory is not a list of keys; restore the file, or delete it and pass the key with -encrypt"
