request bodies in another encoding are refused where a name would be another one, and taken where they describe:
  - 'BadRequest: Request decode failed: invalid UTF-8 on line 2: byte 0xf6 after "K"; save the file as UTF-8'
