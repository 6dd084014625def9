HTTPS with verify_incoming answers only clients that have a certificate of the authority:
  - - |
      the client certificate is not signed by a trusted CA; this agent requires a valid client certificate (verify_incoming_https)
    - "rejected a client because verify_incoming_https is set: no client certificate was sent (127.0.0.1)"
    - "rejected a client because verify_incoming_https is set: the client certificate is not signed by a trusted CA (127.0.0.1)"
