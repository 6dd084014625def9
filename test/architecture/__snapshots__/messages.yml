messages that say what to do are found in the sources for docs/reference/messages.md:
  - text: "… has the state of a Consul agent (…), which this one cannot read: give it a folder of its own with -data-dir"
    remedy: Keys and the catalog come along with "consul snapshot save FILE" while Consul still runs, and "registry snapshot restore FILE" here
  - text: No path to datacenter
    remedy: Run "registry catalog datacenters" to list the known datacenters.
  - text: found no ip command
    remedy: "on Debian: apt-get install -y iproute2"
