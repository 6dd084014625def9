HTTPS with verify_incoming answers only clients that have a certificate of the authority:
  - - |
      the client certificate is not of its authority, and this agent takes only clients that have one (verify_incoming_https)
    - "refused a client, verify_incoming_https is set: no client certificate was sent (127.0.0.1)"
    - "refused a client, verify_incoming_https is set: the client certificate is not of its authority (127.0.0.1)"
