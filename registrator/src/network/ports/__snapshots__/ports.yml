a port that follows its service leaves the port to a program of the host, and says so:
  - - port 222/tcp of this host does not lead to git-server-1, because another program listens on that port. Stop that program, or choose another port in rollcall.publish
    - port 53/udp of this host does not lead to git-server-1, because another program listens at 10.0.77.1. Stop that program, or choose another port in rollcall.publish
