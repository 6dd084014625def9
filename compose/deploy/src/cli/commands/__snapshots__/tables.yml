the table after up shows the hosts, states and URLs of each service:
  - |-
    SERVICE   HOSTS              STATE        URLS
    db        host2              running      tcp://127.0.0.1:15432 (only on host2)
    migrate   host1              exited (0)
    nginx     host1              running      http://shop.example.com, https://shop.example.com, udp://shop.example.com:443
    web       host1 (2), host2   running      https://[fd00::2]:8443
