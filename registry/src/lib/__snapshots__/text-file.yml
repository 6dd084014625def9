the text of a file is refused in another encoding, with the line, whatever the lines end with:
  - 'web.json: invalid UTF-8 on line 3: byte 0xe9 after "Orl"; save the file as UTF-8'
  - 'web.json: invalid UTF-8 on line 3: byte 0xe9 after "Orl"; save the file as UTF-8'
  - 'web.json: invalid UTF-8 on line 3: byte 0xe9 after "Orl"; save the file as UTF-8'
the text of a file is refused when it is cut off within a character, or has half a pair of UTF-16:
  - "BadRequest: a: invalid UTF-8 on line 2: byte 0xe2; save the file as UTF-8"
  - 'BadRequest: a: invalid UTF-16LE on line 1: byte 0x00 after "ab"; save the file as UTF-8'
"the text of a file has no zero bytes: those are of UTF-32, or of a disk that lost what was written":
  - "BadRequest: a: not a text file: line 1 contains a null byte; save the file as UTF-8"
  - "BadRequest: a: not a text file: line 1 contains a null byte; save the file as UTF-8"
  - "BadRequest: a: not a text file: line 1 contains a null byte; save the file as UTF-8"
