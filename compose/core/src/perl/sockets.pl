# Answers each line of input with the sockets as JSON. Follows list-sockets.pl.
while (<STDIN>) {
  print '[', join(',', map { '[' . join(',', @$_{qw(state port unsent sinceSent sinceReceived in out)}) . ']' } sockets()), "]\n";
}
