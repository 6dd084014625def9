checks of servers with TLS report an unknown CA, and how to add it:
  - "critical: x509: certificate signed by unknown authority; the agent trusts this host's CAs and the CAs in SSL_CERT_FILE"
