options of TLS HTTPS may wait for its certificate, with a warning:
  - ports.https is set but there is no certificate, so clients cannot connect; set cert_file and key_file, or run "registry secure" to issue a certificate
options of TLS mistakes are told in the words of Consul, with what to do:
  - "VerifyIncoming set but no CA certificates were provided: set ca_file to the CA that signs the client certificates"
  - "VerifyIncoming requires either a Cert and Key pair in the configuration file, or auto_encrypt/auto_config be enabled: set cert_file and key_file"
  - VerifyOutgoing set, and no CA certificate provided! Set ca_file to the CA that signs the server certificates
  - cert_file is set without key_file; set both the certificate and its key
  - key_file is set without cert_file; set both the certificate and its key
  - "TLSMinVersion: value tls14 not supported, please specify one of [tls10, tls11, tls12, tls13], or a newer name such as TLSv1_2"
  - 'tls_cipher_suites: invalid tls cipher suites: unsupported cipher "BOGUS", unsupported cipher "TLS_RSA_WITH_AES_128_CBC_SHA"; the supported suites are TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA, TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA, TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256, TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA, TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA, TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256'
