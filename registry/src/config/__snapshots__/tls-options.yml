options of TLS HTTPS may wait for its certificate, with a warning:
  - 'ports.https has no certificate, and nobody can connect there: give cert_file and key_file, or "registry secure" issues one'
options of TLS mistakes are told in the words of Consul, with what to do:
  - "VerifyIncoming set but no CA certificates were provided: give ca_file, the authority of the clients"
  - "VerifyIncoming requires either a Cert and Key pair in the configuration file, or auto_encrypt/auto_config be enabled: give cert_file and key_file"
  - VerifyOutgoing set, and no CA certificate provided! Give ca_file, the authority of the servers
  - "cert_file is given without key_file: a certificate and its key belong together"
  - "key_file is given without cert_file: a certificate and its key belong together"
  - "TLSMinVersion: value tls14 not supported, please specify one of [tls10, tls11, tls12, tls13], or TLSv1_2 in its newer spelling"
  - 'tls_cipher_suites: invalid tls cipher suites: unsupported cipher "BOGUS", unsupported cipher "TLS_RSA_WITH_AES_128_CBC_SHA"; expected of TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA, TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA, TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256, TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA, TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA, TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256'
