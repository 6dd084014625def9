certificate files are refused in the words of Consul, without a byte of a key:
  - "Error loading from /x: open /x: no such file or directory"
  - "Couldn't parse PEM of FOLDER/server.dc1.consul-key.pem: expected -----BEGIN CERTIFICATE-----"
  - "Error loading from /x: no such file or directory"
  - "Failed to load cert/key pair: open /x: no such file or directory"
  - "Failed to load cert/key pair: open /y: no such file or directory"
  - "Failed to load cert/key pair: tls: private key does not match public key (FOLDER/server.dc1.consul.pem, FOLDER/other.example-key.pem)"
  - "Failed to load cert/key pair: tls: failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched (FOLDER/server.dc1.consul-key.pem)"
  - "Failed to load cert/key pair: tls: failed to find PEM block with a private key in key input; found a certificate; PEM inputs may have been switched (FOLDER/ca.pem)"
  - "Couldn't parse PEM of FOLDER/damaged.pem: the certificate is damaged"
  - "Failed to load cert/key pair: the certificate is damaged (FOLDER/damaged.pem)"
  - "Failed to load cert/key pair: tls: failed to parse private key: the key is damaged (FOLDER/damaged.pem)"
certificate files of authorities may be a folder, which is read where there is no ca_file:
  - "Error loading from CAPath: no CAs found in FOLDER/authorities"
certificate files with an encrypted key are refused for that:
  - 'Failed to load cert/key pair: tls: failed to parse private key: the key is encrypted with a passphrase; remove the passphrase with "openssl pkey -in FILE -out NEW" (FOLDER/encrypted.pem)'
  - 'Failed to load cert/key pair: tls: failed to parse private key: the key is encrypted with a passphrase; remove the passphrase with "openssl pkey -in FILE -out NEW" (FOLDER/encrypted.pem)'
