names and tags the second of a name is told so by whoever it joins, while the first lives:
  - 10.0.0.5:8301 cannot use the node name "m3", which is in use; set a unique name with -node [name-taken 10.0.0.3:8301]
names and tags who brings the id of another that lives is refused; at its address it has only a new name:
  - '"copy" has the same node ID as the running agent "m3"; check for a copied data directory [duplicate-node-id 10.0.0.3:8301]'
