options of newer Consuls those without effect are accepted, and a namespace or partition that does not exist is refused:
  - '-namespace: expected "default" or nothing, received "team"; namespaces are of Consul Enterprise'
options of newer Consuls commands that are absent say why:
  - |
    Clusters do not peer here: "join" with -wan connects datacenters, which then find all services of each other.
  - |
    Clusters do not peer here: "join" with -wan connects datacenters, which then find all services of each other.
  - |
    There are no proxies of a mesh to examine here: "doctor" checks this host and its ports.
  - |
    There is no licence to report to here: "operator usage instances" counts the services.
  - |
    There is no API of resources here: "services" and "catalog nodes" show the catalog.
options of newer Consuls snapshot save -append-filename:
  - 'Warning: -append-filename: expected version, dc, node, status, received "colour"; it is left out'
options of newer Consuls snapshot inspect shows what takes the space:
  - '-kvdepth: expected a number of parts, received "-1"'
options of newer Consuls a whole archive with records that cannot be decoded is still verified:
  - |
    Warning: the file is whole, but not all of its records are counted: expected a MessagePack value, received the byte 0xc1
