Registrator says why, for the log of events:
  - - container redis.0 (library/redis:7) is running
    - container redis.1 (redis:7) started
    - container redis.1 is stopping, with a timeout of 10 s
    - container redis.1 exited with code 137 (SIGKILL)
    - container redis.0 was removed
Registrator a dry run says what it would do, and does nothing:
  - "info: would register host1:redis.0:6379 as redis at 10.0.77.22:10000: new service"
Registrator a paused container is critical until it goes on:
  - "critical: The container is paused"
