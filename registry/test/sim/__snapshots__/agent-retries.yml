a request through a follower, on slow disks a host that joins again has the tokens that it was told and no others, when its grant outlasts an attempt:
  - 'PermissionDenied: this join token is not known: it was used up, or removed; "registry secure join-token" makes a new one'
a request through a follower, on slow disks a host that joins again has the tokens that it was told and no others, when its grant ends between two attempts:
  - 'PermissionDenied: this join token is not known: it was used up, or removed; "registry secure join-token" makes a new one'
a request through a follower, on slow disks a host that joins again has the tokens that it was told and no others, when each commit outlasts an attempt:
  - 'PermissionDenied: this join token is not known: it was used up, or removed; "registry secure join-token" makes a new one'
a request through a follower, on slow disks a host that joins again has the tokens that it was told and no others, when the leader is cut off during its grant:
  - 'PermissionDenied: this join token is not known: it was used up, or removed; "registry secure join-token" makes a new one'
