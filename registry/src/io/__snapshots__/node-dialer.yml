checks of servers with TLS report an unknown CA, and how to add it:
  - "critical: x509: certificate signed by unknown authority; CAs are those of this machine and of SSL_CERT_FILE"
