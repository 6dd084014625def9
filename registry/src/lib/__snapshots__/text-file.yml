the text of a file is refused in another encoding, with the line, whatever the lines end with:
  - 'web.json: not UTF-8, line 3: byte 0xe9 after "Orl"; save it as UTF-8'
  - 'web.json: not UTF-8, line 3: byte 0xe9 after "Orl"; save it as UTF-8'
  - 'web.json: not UTF-8, line 3: byte 0xe9 after "Orl"; save it as UTF-8'
the text of a file is refused when it is cut off within a character, or has half a pair of UTF-16:
  - "BadRequest: a: not UTF-8, line 2: byte 0xe2; save it as UTF-8"
  - 'BadRequest: a: not UTF-16LE, line 1: byte 0x00 after "ab"; save it as UTF-8'
"the text of a file has no zero bytes: those are of UTF-32, or of a disk that lost what was written":
  - "BadRequest: a: not a text, line 1: a zero byte; save it as UTF-8"
  - "BadRequest: a: not a text, line 1: a zero byte; save it as UTF-8"
  - "BadRequest: a: not a text, line 1: a zero byte; save it as UTF-8"
