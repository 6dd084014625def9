/**
 * Makes the local sockets that are connected to a failed host send a packet, which the firewall can answer with a reset. A client that
 * only waits for a response sends nothing by itself, and this process does not know the sequence numbers that a reset needs.
 *
 * Each socket gets a SYN-ACK in the name of its peer, and must respond with an ACK (RFC 5961, section 4). That is harmless for a
 * connection that the firewall does not reject. Conntrack creates no entry for a SYN-ACK, and does not translate it. Pure.
 */
import { parseIpv4 } from 'registry/ip'
import { contains, type Subnet } from '../../subnet.ts'
import type { Command } from '../network-plan.ts'

interface SocketAddress {
  address: string
  port: number
}

/** Node has no raw sockets. Each line is an IP packet in hexadecimal. A packet for a container that is gone cannot be sent. */
const sender = `
socket(my $raw, 2, 3, 255) or die "raw socket: $!\\n";
while (<STDIN>) {
  chomp;
  my $packet = pack('H*', $_);
  send($raw, $packet, 0, pack('S x2 a4 x8', 2, substr($packet, 16, 4)));
}`

/** @param connections the output of `conntrack -L -p tcp` */
export function wakeUpPlan(connections: string, failedRanges: readonly Subnet[]): Command[] {
  const hasFailed = ({ address }: SocketAddress) => failedRanges.some((range) => contains(range, address))
  const input = connections.split('\n').flatMap((line) => {
    if (!/ (ESTABLISHED|FIN_WAIT|CLOSE_WAIT) /.test(line)) return []
    const [original, reply] = [...line.matchAll(/src=([\d.]+) dst=([\d.]+) sport=(\d+) dport=(\d+)/g)].map(
      ([, source = '', destination = '', sourcePort, destinationPort]) => ({
        source: { address: source, port: Number(sourcePort) },
        destination: { address: destination, port: Number(destinationPort) },
      }),
    )
    if (original === undefined || reply === undefined) return []
    // The packets that the local socket sends, before any translation.
    const sent = hasFailed(reply.source) ? original : hasFailed(original.source) ? reply : undefined
    return sent === undefined ? [] : synAck(sent.destination, sent.source)
  })
  if (input.length === 0) return []
  const fault = 'clients may keep waiting for a failed host'
  return [{ program: 'perl', args: ['-e', sender], input, fault, summary: 'waking the sockets of a failed host' }]
}

/** The kernel fills in the length and the checksum of the IP header. */
function synAck(from: SocketAddress, to: SocketAddress): string {
  const [tcp, headerLength] = [6, 20]
  const packet = Buffer.alloc(2 * headerLength)
  packet.set([0x45, 0, 0, 0, 0, 0, 0, 0, 64, tcp])
  packet.set([...(parseIpv4(from.address) ?? []), ...(parseIpv4(to.address) ?? [])], 12)
  packet.writeUInt16BE(from.port, 20)
  packet.writeUInt16BE(to.port, 22)
  packet.set([0x50, 0x12], 32)
  // The checksum covers both addresses, the protocol and the length, and the segment.
  let sum = tcp + headerLength
  for (let at = 12; at < packet.length; at += 2) sum += packet.readUInt16BE(at)
  packet.writeUInt16BE(0xffff - (sum % 0xffff), 36)
  return packet.toString('hex')
}
