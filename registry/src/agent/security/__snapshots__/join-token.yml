a join token is refused in words that do not repeat it when a part is missing:
  - "BadRequest: this is no join token: expected server.SECRET.FINGERPRINT or client.SECRET.FINGERPRINT, whole, as it was printed"
  - "BadRequest: this is no join token: expected server.SECRET.FINGERPRINT or client.SECRET.FINGERPRINT, whole, as it was printed"
  - "BadRequest: this is no join token: expected server.SECRET.FINGERPRINT or client.SECRET.FINGERPRINT, whole, as it was printed"
  - "BadRequest: this is no join token: expected server.SECRET.FINGERPRINT or client.SECRET.FINGERPRINT, whole, as it was printed"
