# Makes the system calls that Node lacks for the self-test of tracking. Reads lines of `OPERATION PATH ARGUMENT...`, and answers each line
# with `done` and a result, or with `failed` and the error. The arguments of this program are pairs of a name and a number.
my %numbers = @ARGV;
my ($O_RDONLY, $O_RDWR, $O_NONBLOCK, $SEEK_SET, $AT_FDCWD, $RENAME_EXCHANGE) = (0, 2, 04000, 0, -100, 2);
my ($PROT_READ_WRITE, $MAP_SHARED, $MAP_PRIVATE_ANONYMOUS) = (3, 1, 0x22);
my ($IOCB_CMD_PWRITE, $FS_IOC_GETFLAGS, $EINTR) = (1, 0x80086601, 4);
my $attribute = 'user.rollcall';
my %mappings;
my $context;

# Perl passes a number as a value, and a string as an address.
sub call {
  my $name = shift;
  my $result;
  do { $result = syscall($numbers{$name} + 0, @_) } while $result == -1 && $! == $EINTR;
  $result != -1 or die "$name: $!\n";
  return $result;
}

sub opened {
  sysopen(my $file, $_[0], $_[1] // $O_RDWR) or die "open: $!\n";
  return $file;
}

sub alignedMemory { call('mmap', 0, $_[0], $PROT_READ_WRITE, $MAP_PRIVATE_ANONYMOUS, -1, 0) }

sub addressOf {
  my ($path, $position) = @_;
  my $file = opened($path);
  $mappings{$path} //= call('mmap', 0, -s $file, $PROT_READ_WRITE, $MAP_SHARED, fileno $file, 0);
  return $mappings{$path} + $position;
}

my %operations = (
  sendfile => sub {
    my ($path, $position, $length, $from) = @_;
    my ($file, $source) = (opened($path), opened($from));
    sysseek($file, $position, $SEEK_SET);
    call('sendfile', fileno $file, fileno $source, 0, $length);
  },
  copy => sub {
    my ($path, $position, $length, $from) = @_;
    my ($file, $source) = (opened($path), opened($from));
    call('copy_file_range', fileno $source, 0, fileno $file, my $offset = pack('q', $position), $length, 0);
  },
  load => sub { length unpack 'P1', pack 'Q', addressOf(@_) },
  # Perl cannot store to an address. A read into the mapping causes the same faults.
  store => sub {
    my $source = opened('/dev/urandom', $O_RDONLY);
    call('read', fileno $source, addressOf(@_), 1);
  },
  direct => sub {
    my ($path, $position, $length) = @_;
    my $file = opened($path, $O_RDWR | $numbers{O_DIRECT});
    call('pwrite', fileno $file, alignedMemory($length), $length, $position);
  },
  asynchronous => sub {
    my ($path, $position, $length) = @_;
    my $file = opened($path, $O_RDWR | $numbers{O_DIRECT});
    if (!$context) {
      call('io_setup', 1, my $created = pack 'Q', 0);
      $context = unpack 'Q', $created;
    }
    my $request = pack 'x16 S x2 L Q3 x16', $IOCB_CMD_PWRITE, fileno $file, alignedMemory($length), $length, $position;
    call('io_submit', $context, 1, my $requests = pack 'P', $request);
    call('io_getevents', $context, 1, 1, my $event = "\0" x 32, 0);
    my $result = unpack 'x16 q', $event;
    $result == $length or die "the asynchronous write has returned $result\n";
  },
  fallocate => sub {
    my ($path, $position, $length, $mode) = @_;
    my $file = opened($path);
    call('fallocate', fileno $file, $mode, $position, $length);
  },
  setAttribute => sub { call('setxattr', $_[0], $attribute, my $value = 'x', 1, 0) },
  removeAttribute => sub { call('removexattr', $_[0], $attribute) },
  exchange => sub { call('renameat2', $AT_FDCWD, $_[0], $AT_FDCWD, $_[1], $RENAME_EXCHANGE) },
  flags => sub {
    ioctl(opened($_[0], $O_RDONLY | $O_NONBLOCK), $FS_IOC_GETFLAGS, my $flags = '') or die "ioctl: $!\n";
    unpack 'L', $flags;
  },
);

$| = 1;
while (my $line = <STDIN>) {
  my ($operation, @arguments) = map { /^\d+\z/ ? $_ + 0 : $_ } split ' ', $line;
  my $result = eval { $operations{$operation}->(@arguments) };
  print $@ ? "failed $@" : "done $result\n";
}
