the certificates of an agent may be missing where nothing depends on them, as for agents of 0.1.0, and count once they are there:
  - "no TLS with the configured files until they can be used: Failed to load cert/key pair: open /server.dc1.consul.pem.later: no such file or directory"
the certificates of an agent are read again when their files have changed; what cannot be used is said once:
  - - "info: certificate files have changed; new connections use them"
    - "error: certificate files have changed and cannot be used; the former ones stay: Failed reloading tls configuration: REASON"
the certificates of an agent are warned of once a day when they end soon:
  - - the certificate of this agent ends in 2 days; replace its files, which are read again by themselves
    - the certificate of this agent ends in a day; replace its files, which are read again by themselves
    - the certificate of this agent has expired; replace its files, which are read again by themselves
