the instances of a service say in words why they do not answer, and come first then:
  - web runs on 1 of 4 instances, not checked
the instances of a service are starting while all wait for their first health check:
  - db is starting
  - db does not answer
the instances of a service are none of an unknown service, and others may have been meant:
  - No service is called postgers
