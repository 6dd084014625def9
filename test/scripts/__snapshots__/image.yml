compose/image/healthcheck names the URL that is not well, and the reason:
  - |
    http://SERVER/503 responded with status 503
  - |
    http://127.0.0.1:1/: cannot connect
  - |
    http://SERVER/never: no response within 2.5 s
  - |
    http://SERVER/half: no response within 2.5 s
the starter starts what Docker gave up, as soon as that works, and nothing else:
  - - "starter: cannot start given-up yet: no connectivity on endpoint it: listen tcp4 10.0.77.16:8302: bind: cannot assign requested address. Retrying every few seconds until the starter is stopped"
    - "starter: started given-up, which Docker had failed to start: listen tcp4 10.0.77.16:8302: bind: cannot assign requested address"
compose/image/join-files.mjs hands out what the list names, and nothing else:
  - |
    serving 2 files on port PORT
