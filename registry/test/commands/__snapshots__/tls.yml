the command tls refuses what would give no certificate, or one that nobody accepts, and leaves no file:
  - "Error: expected a certificate in PEM format (-----BEGIN CERTIFICATE-----)"
  - "Error: the private key does not belong to the authority's certificate"
  - 'Error: -dc: expected letters, digits, "-", "_" and dots between them, received "../a"'
  - 'Error: -days: expected a number of days from 1 on, received "0"'
  - 'Error: the authority may not sign for "other.example": its name constraints permit only web.example, nc, localhost'
  - -additional-name-constraint needs -name-constraint
the command tls warns when the authority ends before the certificate:
  - "Warning: consul-agent-ca.pem ends before, at <time>, and this certificate with it"
