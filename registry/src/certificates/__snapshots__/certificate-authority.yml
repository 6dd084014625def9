a certificate authority with name constraints signs for these domains alone, and clients refuse all others, too:
  - 'BadRequest: the CA cannot sign a certificate for "notconsul": its name constraints permit only consul, localhost'
a certificate authority says what is wrong with a request:
  - expected a DNS name, such as consul.example.com, received "a b"
  - expected an IP address, received "10.0.0.256"
  - expected a number of days from 1 to 36500, received 0
  - expected a number of days from 1 to 36500, received 1.5
  - the CA certificate expired at TIME
  - the new certificate's key must be in PEM format, without a passphrase
  - the private key does not match the CA certificate
  - the private key must be in PEM format, without a passphrase
  - expected a certificate in PEM format (-----BEGIN CERTIFICATE-----)
  - the certificate is not a CA certificate, so it cannot sign other certificates
