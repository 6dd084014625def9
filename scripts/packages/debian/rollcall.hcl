# Configuration of the agent on this host. The agent reads all files in this directory in alphabetical order, and later files take
# precedence. Put your settings in a separate file, such as site.hcl, which upgrades do not change. See rollcall.hcl(5) for all options.
#
#   registry validate /etc/rollcall       checks the configuration for errors
#   systemctl reload rollcall             applies changes to services, checks, watches, tokens, certificates and log_level
#   systemctl restart rollcall            applies all other changes; the agent remains in its cluster

data_dir = "/var/lib/rollcall"

# Run as a server, which votes in leader elections. A cluster of three servers can tolerate one failure.
server = true

# Create a new cluster with this server. Set this to 0 on hosts that join an existing cluster.
bootstrap_expect = 1

# Other hosts cannot reach this address. To form a cluster, set an address that they can reach.
bind_addr = "127.0.0.1"

# Servers to join. The agent retries until it reaches one of them.
#retry_join = ["10.0.77.22"]

# Serve HTTP (port 8500) and DNS (port 8600) only to applications on this host.
client_addr = "127.0.0.1"

#ports {
#  dns = 53
#}

# Do not leave the cluster when the agent stops or restarts, even if it is a client agent.
leave_on_terminate = false
