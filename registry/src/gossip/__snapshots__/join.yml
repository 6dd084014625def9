joining a pool fails with an event when the port is closed:
  - could not connect
joining a pool fails after 10 s without an answer:
  - no response within 10 s
