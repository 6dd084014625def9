desiredServices one SERVICE_ID on two containers is for the first; the other keeps its own id, and it is said:
  - - "container b, port 6379/tcp: id cache is taken, and this port is host1:b:6379"
desiredServices gives the id that is asked for, and says when only our agents take it out again:
  - "container a: Consul's own agents never take out a service with the id \"a//b\", which no path can name; ours do"
  - "container a: Consul's own agents never take out a service with the id \"/a\", which no path can name; ours do"
  - "container a: Consul's own agents never take out a service with the id \"..\", which no path can name; ours do"
desiredServices says of a name that DNS has no way to ask for it:
  - - 'container a: DNS cannot ask for the name "my.shop": give it letters, digits and dashes with SERVICE_NAME'
desiredServices weighs as it is told; what is no weight is said and counts as 1:
  - - 'container a: weight_warning must be a number from 0 to 65535, got "x": it counts as 1'
  - - 'container a: weight_passing must be a number from 1 to 65535, got "0": it counts as 1'
desiredServices where a container is reached in the network that is named for the port, the container, or all:
  - "container a: it is not in the network n3"
desiredServices a port that is published at one address is no service when only this host reaches it, unless a setting says where others do:
  - ignored: it is published at 127.0.0.1, which only this host reaches; SERVICE_IP gives it another address
