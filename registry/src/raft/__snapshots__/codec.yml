the codec reports the reason:
  - "Malformed: version: expected 1 bytes, 0 are left"
  - "Malformed: version: expected 1, received 9"
  - "Malformed: message kind: expected less than 6, received 6"
  - "Malformed: sender: expected 65535 bytes, 68 are left"
  - "Malformed: sender: expected UTF-8"
  - "Malformed: term: expected a number below 2^53, received 18374686479671624000"
  - "Malformed: entries: 2130706433 items need at least 44744835093 bytes, but only 23 are left"
  - "Malformed: entry: expected index 5, received 7"
  - "Malformed: entry 5: expected a term from 2 to 3, received 1"
  - "Malformed: entry 5: expected a term from 2 to 3, received 4"
  - "Malformed: entry kind: expected less than 3, received 3"
  - "Malformed: cluster: expected 258 bytes, 0 are left"
  - "Malformed: entry data: expected 2130706434 bytes, 2 are left"
the codec refuses a configuration that names a server twice or not at all:
  - 'Malformed: server id: must be unique and not empty, received "a"'
