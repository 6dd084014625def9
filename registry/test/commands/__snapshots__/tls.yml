the command tls refuses what would give no certificate, or one that nobody accepts, and leaves no file:
  - "Error: expected a certificate in PEM format (-----BEGIN CERTIFICATE-----)"
  - "Error: the private key does not match the CA certificate"
  - 'Error: -dc: expected a name of letters, digits, "-" and "_", optionally separated by dots, received "../a"'
  - 'Error: -days: expected a positive number of days, received "0"'
  - 'Error: the CA cannot sign a certificate for "other.example": its name constraints permit only web.example, nc, localhost'
  - -additional-name-constraint requires -name-constraint
the command tls warns when the authority ends before the certificate:
  - "Warning: consul-agent-ca.pem expires at <time>, before the new certificate does. The certificate will stop working then."
