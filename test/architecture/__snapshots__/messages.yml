messages that say what to do are found in the sources for docs/reference/messages.md:
  - text: -data-dir is required
    remedy: specify the directory in which the agent will store its state
  - text: No path to datacenter
    remedy: Run "registry catalog datacenters" to list the known datacenters.
  - text: the ip command is not installed
    remedy: "on Debian, run: apt-get install -y iproute2"
