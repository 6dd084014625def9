asking a cluster to let a host in the secret of the join token goes to servers only, however a client is called:
  - that host is not a server of the cluster; use a host that "registry members" lists as a server
  - that host is not a server of the cluster; use a host that "registry members" lists as a server
