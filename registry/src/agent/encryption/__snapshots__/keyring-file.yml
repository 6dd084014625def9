keyring files take precedence over another given key, with a warning; files of Consul are accepted:
  - - "WARNING: LAN keyring exists but -encrypt given, using keyring: that key is not in it. To use it instead, delete serf/local.keyring in the data directory"
keyring files are not quoted in the log when they are invalid JSON:
  - "Corrupt: serf/local.keyring in the data directory is not a JSON list of keys; restore it, or remove it and give the key with -encrypt; the mistake is in line 1"
keyring files with "" in it are refused, and the message says what to do:
  - "Corrupt: serf/local.keyring in the data directory is not a JSON list of keys; restore it, or remove it and give the key with -encrypt; the mistake is in line 1"
keyring files with "{}" in it are refused, and the message says what to do:
  - "Corrupt: serf/local.keyring in the data directory is no list of keys; restore it, or remove it and give the key with -encrypt"
keyring files with "[]" in it are refused, and the message says what to do:
  - "Corrupt: serf/local.keyring in the data directory is no list of keys; restore it, or remove it and give the key with -encrypt"
keyring files with "[1]" in it are refused, and the message says what to do:
  - "Corrupt: serf/local.keyring in the data directory is no list of keys; restore it, or remove it and give the key with -encrypt"
keyring files with "[\"AAAA\"]" in it are refused, and the message says what to do:
  - "Corrupt: serf/local.keyring in the data directory holds an invalid key: key size must be 16, 24 or 32 bytes; restore it, or remove it and give the key with -encrypt"
keyring files with "[\"AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=\"" in it are refused, and the message says what to do:
  - "Corrupt: serf/local.keyring in the data directory is not a JSON list of keys; restore it, or remove it and give the key with -encrypt; the mistake is in line 1"
keyring files with "\"AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=\"" in it are refused, and the message says what to do:
  - "Corrupt: serf/local.keyring in the data directory is no list of keys; restore it, or remove it and give the key with -encrypt"
