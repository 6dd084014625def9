desiredServices one SERVICE_ID on two containers is for the first; the other keeps its own id, and it is said:
  - - "container b, port 6379/tcp: the ID cache is already in use, so this port is registered as host1:b:6379"
desiredServices gives the id that is asked for, and says when only our agents take it out again:
  - 'container a: the service ID "a//b" cannot be used in a URL path; Rollcall agents can deregister the service, but Consul agents cannot'
  - 'container a: the service ID "/a" cannot be used in a URL path; Rollcall agents can deregister the service, but Consul agents cannot'
  - 'container a: the service ID ".." cannot be used in a URL path; Rollcall agents can deregister the service, but Consul agents cannot'
desiredServices says of a name that DNS has no way to ask for it:
  - - 'container a: "my.shop" is not a valid DNS name; set SERVICE_NAME to a name that contains only letters, digits and dashes'
desiredServices weighs as it is told; what is no weight is said and counts as 1:
  - - 'container a: weight_warning must be a number from 0 to 65535, got "x"; using 1 instead'
  - - 'container a: weight_passing must be a number from 1 to 65535, got "0"; using 1 instead'
desiredServices where a container is reached in the network that is named for the port, the container, or all:
  - "container a: it is not attached to the network n3"
desiredServices a port that is published at one address is no service when only this host reaches it, unless a setting says where others do:
  - ignored: the port is published on 127.0.0.1, which other hosts cannot reach; set SERVICE_IP to register another address
