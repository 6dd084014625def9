compose/image/healthcheck names the URL that is not well, and the reason:
  - |
    http://SERVER/503 answered 503
  - |
    http://127.0.0.1:1/: no connection
  - |
    http://SERVER/never: no answer within 2.5 s
  - |
    http://SERVER/half: no answer within 2.5 s
the starter starts what Docker gave up, as soon as that works, and nothing else:
  - - "starter: given-up cannot start yet: no connectivity on endpoint it: listen tcp4 10.0.77.16:8302: bind: cannot assign requested address. Trying again every few seconds, until this container is stopped"
    - "starter: given-up runs; Docker had given it up: listen tcp4 10.0.77.16:8302: bind: cannot assign requested address"
compose/image/join-files.mjs hands out what the list names, and nothing else:
  - |
    hands out 2 files at port PORT
