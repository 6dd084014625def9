frames refuse a length that no frame has, before any of its bytes are waited for:
  - "RangeError: expected a frame of at most 8454144 bytes, received a length of 4294967295"
  - "RangeError: expected a frame of at most 8454144 bytes, received a length of 8454399"
  - "RangeError: expected a frame of at most 8454144 bytes, received a length of 1195725856"
