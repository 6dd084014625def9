a tree of keys as JSON has every mistake named by its key:
  - - "Error base 64 decoding value for key one: illegal base64 data at input byte 0"
    - "Error reading flags for key two: expected a number from 0 to 2^64-1, received -1"
    - 'Entry 3 has no key: expected {"key": …, "flags": …, "value": …}'
    - 'Invalid key. Expected valid Unicode: "four\ud800"'
    - "Error reading flags for key five: expected a number from 0 to 2^64-1, received 18446744073709551616"
    - 'Entry 6 has no key: expected {"key": …, "flags": …, "value": …}'
  - "Error base 64 decoding value for key a: expected a string"
  - 'Cannot unmarshal data: expected a list of keys in the format of "kv export"'
"a tree of keys as JSON may have keys that no path can name, which are known: an export of them goes in again":
  - "Invalid key. Key must not begin with a '/': /a"
  - 'Invalid key. Expected valid Unicode: "\ud800"'
