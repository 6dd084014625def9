asking a cluster to let a host in the secret of the join token goes to servers only, however a client is called:
  - 'that host is no server of the cluster: ask one that "registry members" shows as a server'
  - 'that host is no server of the cluster: ask one that "registry members" shows as a server'
