options of newer Consuls those without effect are accepted, and a namespace or partition that does not exist is refused:
  - '-namespace: expected "default" or an empty value, received "team"; namespaces are a Consul Enterprise feature'
options of newer Consuls commands that are absent say why:
  - |
    Rollcall does not support cluster peering. Run "registry join -wan" to connect datacenters. Each datacenter can then discover all services in the others.
  - |
    Rollcall does not support cluster peering. Run "registry join -wan" to connect datacenters. Each datacenter can then discover all services in the others.
  - |
    Rollcall has no service mesh proxies to troubleshoot. Run "registry doctor" to check this host and its ports.
  - |
    Rollcall has no licence reporting. Run "registry operator usage instances" to count services.
  - |
    Rollcall has no resource API. Run "registry services" or "registry catalog nodes" to view the catalog.
options of newer Consuls snapshot save -append-filename:
  - 'Warning: -append-filename: expected version, dc, node, status, received "colour"; ignoring it'
options of newer Consuls snapshot inspect shows what takes the space:
  - '-kvdepth: expected a number of path segments, received "-1"'
options of newer Consuls a whole archive with records that cannot be decoded is still verified:
  - |
    Warning: the file is intact, but some of its records could not be counted: expected a MessagePack value, received the byte 0xc1
