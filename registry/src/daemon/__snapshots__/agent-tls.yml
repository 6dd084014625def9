the certificates of an agent may be missing where nothing depends on them, and count once they are there:
  - "TLS with the configured certificate files is unavailable until this is fixed: Failed to load cert/key pair: open /server.dc1.consul.pem.later: no such file or directory"
the certificates of an agent are read again when their files have changed; what cannot be used is said once:
  - - "info: reloaded the changed certificate files; new connections use the new certificates"
    - "error: could not load the changed certificate files, so the previous certificates remain in use: Failed reloading tls configuration: REASON"
the certificates of an agent are warned of once a day when they end soon:
  - - this agent's certificate expires in 2 days; replace the certificate files, and the agent reloads them automatically
    - this agent's certificate expires in 1 day; replace the certificate files, and the agent reloads them automatically
    - this agent's certificate has expired; replace the certificate files, and the agent reloads them automatically
