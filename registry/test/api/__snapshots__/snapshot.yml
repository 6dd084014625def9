"HTTP: /v1/snapshot has names and templated policies of tokens; below their level a token keeps its rights by ordinary policies":
  - - "skipped snapshot data that this cluster does not support: token names, token auth methods or templated policies (replaced with ordinary policies)"
"HTTP: /v1/snapshot leaves tokens out while agents of older builds are in the cluster, and says so":
  - - "skipped snapshot data that this cluster does not support: tokens, policies and roles"
