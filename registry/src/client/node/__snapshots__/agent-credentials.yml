a connection by TLS says in the words of Consul why an agent cannot be reached, and what to do:
  - "https://ADDRESS cannot be reached: x509: certificate signed by unknown authority; specify the CA to trust with -ca-file or CONSUL_CACERT"
  - "https://ADDRESS cannot be reached: x509: certificate signed by unknown authority; specify the CA to trust with -ca-file or CONSUL_CACERT"
  - 'https://ADDRESS cannot be reached: x509: certificate is valid for server.dc1.consul, localhost, not bogus.name; use -tls-server-name=server.dc1.consul to accept that name, or run "registry tls cert create -additional-dnsname=bogus.name" to create a certificate for this address'
  - 'https://ADDRESS cannot be reached: x509: certificate is valid for 127.0.0.1, not 127.0.0.3; use -tls-server-name=server.dc1.consul to accept that name, or run "registry tls cert create -additional-ipaddress=127.0.0.3" to create a certificate for this address'
  - "https://ADDRESS cannot be reached: x509: certificate has expired or is not yet valid: current time TIME; renew the agent's certificate"
  - "https://ADDRESS cannot be reached: remote error: tls: certificate required; if the agent verifies clients, provide a certificate signed by its CA with -client-cert and -client-key, or CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY"
a connection by TLS refuses settings that cannot be meant:
  - both client cert and client key must be provided; -client-key or CONSUL_CLIENT_KEY is missing
  - both client cert and client key must be provided; -client-cert or CONSUL_CLIENT_CERT is missing
  - "Error loading CA File: open /none: no such file or directory"
  - "Error loading CA File: Couldn't parse PEM in: /key.pem"
  - "lstat /none: no such file or directory"
  - "open /none: no such file or directory"
  - "tls: private key does not match public key (/cert.pem, /other-key.pem)"
  - 'CONSUL_HTTP_SSL_VERIFY: expected true or false, received "maybe"'
a connection by TLS warns of a CONSUL_HTTP_SSL that is neither true nor false, and asks as if it were not set:
  - - 'Warning: CONSUL_HTTP_SSL: expected true or false, received "yes"; treating it as false'
