the connection of a command sends what it was given, and follows a redirect to another path only to read there:
  - "Unexpected response code: 301 (redirected to http://127.0.0.1:PORT/v1/kv/b, which was not followed)"
the connection of a command reports errors in the words of Consul, and missing features:
  - "https://127.0.0.1:PORT cannot be reached: http: server gave HTTP response to HTTPS client; that port does not use TLS, so use an http:// address"
  - "https://127.0.0.1:PORT cannot be reached: http: server gave HTTP response to HTTPS client; that port does not use TLS, so use an http:// address"
  - "InvalidConnection: Unknown protocol scheme: ftp; expected http, https or unix"
  - 'InvalidConnection: expected an address such as 127.0.0.1:8500, received "a b"'
