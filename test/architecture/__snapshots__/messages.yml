messages that say what to do are found in the sources for docs/reference/messages.md:
  - text: … contains Consul data (…), which Rollcall cannot read
    remedy: choose a separate directory with -data-dir. To migrate the keys and the catalog, run "consul snapshot save FILE" while Consul is still running, then "registry snapshot restore FILE"
  - text: No path to datacenter
    remedy: Run "registry catalog datacenters" to list the known datacenters.
  - text: found no ip command
    remedy: "on Debian: apt-get install -y iproute2"
