a request through a follower, on slow disks a host that joins again has the tokens that it was told and no others, when its grant outlasts an attempt:
  - 'PermissionDenied: unknown join token: it has been used up or deleted; create a new token with "registry secure join-token"'
a request through a follower, on slow disks a host that joins again has the tokens that it was told and no others, when its grant ends between two attempts:
  - 'PermissionDenied: unknown join token: it has been used up or deleted; create a new token with "registry secure join-token"'
a request through a follower, on slow disks a host that joins again has the tokens that it was told and no others, when each commit outlasts an attempt:
  - 'PermissionDenied: unknown join token: it has been used up or deleted; create a new token with "registry secure join-token"'
a request through a follower, on slow disks a host that joins again has the tokens that it was told and no others, when the leader is cut off during its grant:
  - 'PermissionDenied: unknown join token: it has been used up or deleted; create a new token with "registry secure join-token"'
