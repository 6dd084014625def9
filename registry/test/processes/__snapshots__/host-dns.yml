the snippet for the host’s own resolver is printed for systemd-resolved, and written only when told to, once:
  - |
    host-dns: systemd-resolved has this already
the snippet for the host’s own resolver is printed for dnsmasq, and written only when told to, once:
  - |
    host-dns: dnsmasq has this already
the snippet for the host’s own resolver is printed for unbound, and written only when told to, once:
  - |
    host-dns: unbound has this already
the snippet for the host’s own resolver is printed for bind, and written only when told to, once:
  - |
    host-dns: bind has this already
the snippet for the host’s own resolver is not made of what makes no sense:
  - |
    scripts/host-dns.sh: expected systemd-resolved, dnsmasq, unbound or bind, received "powerdns"; see scripts/host-dns.sh --help
  - |
    scripts/host-dns.sh: --address: expected an IPv4 address, with :PORT or without, received "host1"
  - |
    scripts/host-dns.sh: --domain: expected a name such as consul, received "a b"
  - |
    scripts/host-dns.sh: --address needs a value
