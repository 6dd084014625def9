/** Watches the TCP sockets of a container, whose image may have no tools at all, from a helper container in its network namespace. */
import type { Millis } from 'registry/model'
import type { Host } from '../../engine/hosts.ts'
import { runPerl } from '../../helper/perl-helper.ts'

export interface ContainerOnHost {
  host: Host
  id: string
}

interface TcpSocket {
  isListening: boolean
  isOpening: boolean
  /** The local port. */
  port: number
  /** Bytes that the peer has not acknowledged, including the end of the connection. */
  unsent: number
  sinceSent: Millis
  sinceReceived: Millis
  /** Whether more segments with data have arrived than left. */
  hasReceivedMore: boolean
}

/**
 * A Perl function that lists the sockets, except those on loopback and those that have delivered all data and closed. It uses
 * SOCK_DIAG_BY_FAMILY with INET_DIAG_INFO, which is the kernel's `tcp_info`. A kernel without IPv6 answers the second request with an error.
 */
export const socketsFunction = String.raw`
socket(my $netlink, 16, 3, 4) or die "netlink: $!\n";
sub sockets {
  my @sockets;
  FAMILY: for my $family (2, 10) {
    send($netlink, pack('LSSx8 CCCx L x48', 72, 20, 0x301, $family, 6, 2, 0xfff & ~(1 << 5 | 1 << 6 | 1 << 7)), 0);
    while (defined recv($netlink, my $reply, 65536, 0)) {
      while (my ($length, $type) = unpack('LS', $reply)) {
        my $message = substr($reply, 0, ($length + 3) & ~3, '');
        die "the kernel lacks the module tcp_diag\n" if $type != 20 && $family == 2 && unpack('x16 l', $message);
        next FAMILY if $type != 20;
        my %socket = (family => $family);
        (@socket{qw(state id unsent)}, my $rest) = unpack('x17 C x2 a48 x8 L x8 a*', $message);
        (@socket{qw(port peerPort)}, my $address, my $peer) = unpack('nn a16 a16', $socket{id});
        next if $family == 2 ? $address =~ /^\x7f/ : $address =~ /^\0{10}(\xff\xff\x7f|\0{5}\x01)/;
        $socket{peer} = substr($peer, $family == 2 ? 0 : 12, 4);
        substr($rest, 0, (unpack('S', $rest) + 3) & ~3, '') while $rest ne '' && unpack('x2 S', $rest) != 2;
        @socket{qw(sinceSent sinceReceived in out)} = unpack('x48 L x4 L x96 LL', $rest . "\0" x 164);
        push @sockets, \%socket;
      }
    }
  }
  return @sockets;
}`

const socketProgram = String.raw`${socketsFunction}
while (<STDIN>) {
  print '[', join(',', map { '[' . join(',', @$_{qw(state port unsent sinceSent sinceReceived in out)}) . ']' } sockets()), "]\n";
}`

const parseSockets = (rows: readonly number[][]): TcpSocket[] =>
  rows.map(([state, port = 0, unsent = 0, sinceSent = 0, sinceReceived = 0, segmentsIn = 0, segmentsOut = 0]) => ({
    ...{ isListening: state === 10, isOpening: state === 3, port },
    ...{ unsent, sinceSent, sinceReceived, hasReceivedMore: segmentsIn > segmentsOut },
  }))

export const portsOf = (sockets: readonly TcpSocket[]): number[] => [
  ...new Set(sockets.flatMap(({ isListening, port }) => (isListening ? port : []))),
]

/** A connection that has been silent for this long is idle, unless its client spoke last. */
const idleAfter: Millis = 1000

/** Whether a client is using the container. A proxy keeps idle connections open, so counting connections is not enough. */
export function hasRequests(sockets: readonly TcpSocket[]): boolean {
  const ports = portsOf(sockets)
  return sockets.some(({ isListening, isOpening, port, unsent, sinceSent, sinceReceived, hasReceivedMore }) => {
    // The kernel's clock is coarse, so the times are equal for a request that follows the handshake or a response at once.
    const isUnanswered = sinceReceived === sinceSent ? hasReceivedMore : sinceReceived < sinceSent
    return !isListening && ports.includes(port) && (isOpening || unsent > 0 || sinceSent < idleAfter || isUnanswered)
  })
}

/** The container must be running. */
export function watchSockets<T>(
  container: ContainerOnHost,
  watch: (read: () => Promise<TcpSocket[]>) => Promise<T>,
): Promise<T> {
  return runPerl(container, { purpose: 'sockets', source: socketProgram }, (channel) =>
    watch(async () => {
      await channel.write('\n')
      return parseSockets(await channel.receive())
    }),
  )
}
