request bodies in another encoding are refused where a name would be another one, and taken where they describe:
  - 'BadRequest: Request decode failed: not UTF-8, line 2: byte 0xf6 after "K"; save it as UTF-8'
