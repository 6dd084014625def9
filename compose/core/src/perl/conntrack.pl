# Reads a line of addresses, and deletes the conntrack entries of their closed connections. Prints the number of entries.
# Uses IPCTNL_MSG_CT_GET, and IPCTNL_MSG_CT_DELETE with CTA_TUPLE_REPLY for the states TIME_WAIT and CLOSE.
my %isWanted = map { pack('C4', split /\./) => 1 } split ' ', <STDIN>;
sub attribute {
  my ($data, @path) = @_;
  return $data unless @path;
  while (my ($length, $type) = unpack('SS', $data)) {
    return attribute(substr($data, 4, $length - 4), @path[1 .. $#path]) if ($type & 0x3fff) == $path[0];
    substr($data, 0, ($length + 3) & ~3, '');
  }
  return '';
}
socket(my $netlink, 16, 3, 12) or die "netlink: $!\n";
send($netlink, pack('LSSx8 Cx3', 20, 0x101, 0x301, 2), 0);
my @tuples;
DUMP: while (defined recv($netlink, my $reply, 65536, 0)) {
  while (my ($length, $type) = unpack('LS', $reply)) {
    last DUMP if $type != 0x100;
    my $entry = substr(substr($reply, 0, ($length + 3) & ~3, ''), 20);
    my $tuple = attribute($entry, 2);
    push @tuples, $tuple if $isWanted{attribute($tuple, 1, 1)} && attribute($entry, 4, 1, 1) =~ /^[\x07\x08]/;
  }
}
send($netlink, pack('LSSx8 Cx3 SS a*', 24 + length($_), 0x102, 1, 2, 4 + length($_), 0x8002, $_), 0) for @tuples;
print scalar(@tuples), "\n";
