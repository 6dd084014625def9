a join token is refused in words that do not repeat it when a part is missing:
  - "BadRequest: invalid join token; copy the whole token, which has the form server.SECRET.FINGERPRINT or client.SECRET.FINGERPRINT"
  - "BadRequest: invalid join token; copy the whole token, which has the form server.SECRET.FINGERPRINT or client.SECRET.FINGERPRINT"
  - "BadRequest: invalid join token; copy the whole token, which has the form server.SECRET.FINGERPRINT or client.SECRET.FINGERPRINT"
  - "BadRequest: invalid join token; copy the whole token, which has the form server.SECRET.FINGERPRINT or client.SECRET.FINGERPRINT"
