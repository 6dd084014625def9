TLS between agents sends nothing to a server whose certificate is not of the authority, expired, or for another name:
  - - "TLS connection failed: x509: certificate signed by unknown authority"
