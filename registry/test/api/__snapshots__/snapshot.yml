"HTTP: /v1/snapshot has names and templated policies of tokens; below their level a token keeps its rights by ordinary policies":
  - - "the snapshot has names and auth methods of tokens, or templated policies (ordinary ones take their place), which this cluster does without: left out"
"HTTP: /v1/snapshot leaves tokens out while agents of older builds are in the cluster, and says so":
  - - "the snapshot has tokens, policies and roles, which this cluster does without: left out"
