# Reads the container's packets to learn where an HTTP/1.1 response ends, so that it touches neither a streamed response nor another
# protocol. Once a client is known to have a pool, its idle connections are closed as well. Closes with SOCK_DESTROY, and runs until its
# input ends. Follows list-sockets.pl.
socket(my $packets, 17, 2, unpack('S', pack('n', 3))) or die "packet socket: $!\n";
socket(my $destroyer, 16, 3, 4);
vec(my $packetBit = '', fileno $packets, 1) = 1;
my (%exchanges, %hasPool);
sub follow {
  my ($version, $protocol, $from, $to) = unpack('C x8 C x2 a4 a4', $_[0]);
  return if $version >> 4 != 4 || $protocol != 6;
  my $segment = substr($_[0], ($version & 15) * 4);
  my ($fromPort, $toPort, $sequence, $offset) = unpack('nn N x4 C', $segment);
  my $data = substr($segment, ($offset >> 4) * 4);
  return if $data eq '';
  $exchanges{"$from $fromPort $toPort"} = { method => $1 } if $data =~ m{^([A-Z]+) \S+ HTTP/1\.1\r\n};
  my $exchange = $exchanges{"$to $toPort $fromPort"} or return;
  if (!$exchange->{head} && $data =~ m{^(HTTP/1\.1 ([2-5]\d\d).*?\r\n\r\n)}s) {
    my ($head, $status) = ($1, $2);
    my ($length) = $exchange->{method} eq 'HEAD' || $status =~ /204|304/ ? 0 : $head =~ /^content-length: *(\d+)/im;
    @$exchange{qw(head end)} = ($head, defined $length ? ($sequence + length($head) + $length) % 2**32 : -1);
  }
  $exchange->{isComplete} = 1 if $exchange->{head} && ($exchange->{end} == ($sequence + length($data)) % 2**32
    || $exchange->{head} =~ /^transfer-encoding: *chunked/im && $data =~ /(^|\n)0\r\n\r\n\z/);
}
until (select(my $input = "\1", undef, undef, 0.01)) {
  my @sockets = sockets();
  for (1 .. 10000) { defined recv($packets, my $packet, 70000, 0x40) or last; follow($packet) }
  for my $socket (@sockets) {
    my ($peer, $port, $silence) = @$socket{qw(peer port sinceSent)};
    next if $socket->{state} != 1 || $socket->{unsent} || $socket->{sinceReceived} < $silence;
    my $exchange = $exchanges{"$peer $socket->{peerPort} $port"};
    next unless $exchange ? $exchange->{isComplete} && $silence >= 8
      : $hasPool{"$peer $port"} && $silence >= 1000 && ($socket->{sinceReceived} > $silence || $socket->{in} <= $socket->{out});
    $hasPool{"$peer $port"} = 1;
    my $request = pack('LSSx8 CCx2 L a48', 72, 21, 1, $socket->{family}, 6, 2, $socket->{id});
    # A packet that has not been followed may be the next request.
    last if select(my $pending = $packetBit, undef, undef, 0);
    send($destroyer, $request, 0);
  }
}
