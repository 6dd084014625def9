names and tags the second of a name is told so by whoever it joins, while the first lives:
  - 'the name "m3" is taken: 10.0.0.3:8301 has it; give 10.0.0.5:8301 a unique name with -node [name-taken 10.0.0.3:8301]'
names and tags who brings the id of another that lives is refused; at its address it has only a new name:
  - '"copy" has the node id of "m3" at 10.0.0.3:8301, which lives in this cluster; check for a copied data directory [duplicate-node-id 10.0.0.3:8301]'
