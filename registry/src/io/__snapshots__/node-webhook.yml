a message to a URL fails with a reason that does not name the receiver:
  - "Error: the receiver did not answer in time"
  - "Error: the receiver closed the connection without an answer"
  - "Error: the receiver closed the connection without an answer"
  - "Error: the receiver does not speak HTTP"
  - "Error: the receiver does not speak TLS"
  - the certificate of the receiver is not valid here (CODE)
