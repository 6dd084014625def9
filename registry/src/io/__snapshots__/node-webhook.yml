a message to a URL fails with a reason that does not name the receiver:
  - "Error: the receiver did not respond in time"
  - "Error: the receiver closed the connection without responding"
  - "Error: the receiver closed the connection without responding"
  - "Error: the receiver did not send a valid HTTP response"
  - "Error: the receiver does not use TLS"
  - the receiver's certificate could not be verified (CODE)
