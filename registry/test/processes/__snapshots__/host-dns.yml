the snippet for the host’s own resolver is printed for systemd-resolved, and written only when told to, once:
  - |
    host-dns: systemd-resolved is already configured
the snippet for the host’s own resolver is printed for dnsmasq, and written only when told to, once:
  - |
    host-dns: dnsmasq is already configured
the snippet for the host’s own resolver is printed for unbound, and written only when told to, once:
  - |
    host-dns: unbound is already configured
the snippet for the host’s own resolver is printed for bind, and written only when told to, once:
  - |
    host-dns: bind is already configured
the snippet for the host’s own resolver is not made of what makes no sense:
  - |
    scripts/host-dns.sh: expected systemd-resolved, dnsmasq, unbound or bind, received "powerdns"; see scripts/host-dns.sh --help
  - |
    scripts/host-dns.sh: --address: expected an IPv4 address with an optional :PORT, received "host1"
  - |
    scripts/host-dns.sh: --domain: expected a name such as consul, received "a b"
  - |
    scripts/host-dns.sh: --address requires a value
