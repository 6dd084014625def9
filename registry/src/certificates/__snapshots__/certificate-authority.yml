a certificate authority with name constraints signs for these domains alone, and clients refuse all others, too:
  - 'BadRequest: the authority may not sign for "notconsul": its name constraints permit only consul, localhost'
a certificate authority says what is wrong with a request:
  - expected a DNS name, such as consul.example.com, received "a b"
  - expected an IP address, received "10.0.0.256"
  - expected a number of days from 1 to 36500, received 0
  - expected a number of days from 1 to 36500, received 1.5
  - the authority's certificate expired at TIME
  - expected the key of the new certificate in PEM format, without a passphrase
  - the private key does not belong to the authority's certificate
  - expected a private key in PEM format, without a passphrase
  - expected a certificate in PEM format (-----BEGIN CERTIFICATE-----)
  - the certificate is not one of an authority, and cannot sign others
