# Lists the sockets, except those on loopback and those that have delivered all data and closed. Uses SOCK_DIAG_BY_FAMILY with
# INET_DIAG_INFO, which is the kernel's tcp_info. A kernel without IPv6 answers the second request with an error.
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
}
