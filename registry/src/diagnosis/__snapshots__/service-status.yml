the instances of a service say in words why they do not answer, and come first then:
  - 1 of 4 instances of web is running, 1 without a health check
the instances of a service are starting while all wait for their first health check:
  - db is starting
  - db is down
the instances of a service are none of an unknown service, and others may have been meant:
  - There is no service named postgers
