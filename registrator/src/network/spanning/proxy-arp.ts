/**
 * Makes a bridge answer ARP requests for the slices of other hosts. `/proc/sys` is read-only in the container, and `ip` cannot set
 * `proxy_arp`, so Perl, which every Debian image has, sends the netlink message. Pure.
 */
import type { Command } from '../network-plan.ts'

/** RTM_SETLINK with IFLA_IFNAME and IFLA_AF_SPEC > AF_INET > IFLA_INET_CONF > IPV4_DEVCONF_PROXY_ARP. Ignores a bridge that is gone (ENODEV). */
const program = `
socket(my $netlink, 16, 3, 0) or die "netlink: $!\\n";
while (my $bridge = <STDIN>) {
  chomp $bridge;
  send($netlink, pack('LSSx8 x16 SSZ16 (SS)4L', 72, 19, 5, 20, 3, $bridge, 20, 26, 16, 2, 12, 1, 8, 3, 1), 0);
  recv($netlink, my $reply, 1024, 0);
  $! = -unpack('x16 l', $reply);
  die "$bridge: $!\\n" if $! && $! != 19;
}`

/** @param enabled the interfaces that have proxy ARP */
export function proxyArpPlan(bridges: readonly string[], enabled: readonly string[]): Command[] {
  const missing = bridges.filter((bridge) => !enabled.includes(bridge))
  if (missing.length === 0) return []
  // By default, the kernel delays its answer by up to 0.8 s.
  const delays = missing.map((bridge) => `ntable change name arp_cache dev ${bridge} proxy_delay 0`)
  return [
    { program: 'ip', args: ['-batch', '-'], input: delays },
    { program: 'perl', args: ['-e', program], input: missing, summary: 'enabling proxy ARP' },
  ]
}
