# Waits for the writes that other processes have begun, and changes no file. Reads lines of `HEXADECIMAL_PATH DEVICE INODE IS_DIRECT`, and
# answers each line with `ended`, `gone` or `unknown`. Linux has no call that only waits, so this program makes calls that wait first.
my ($removexattr, $O_NOFOLLOW, $O_DIRECTORY) = map { $_ + 0 } @ARGV;
my ($O_RDONLY, $O_RDWR, $O_NONBLOCK, $O_PATH, $O_TMPFILE) = (0, 2, 04000, 010000000, 020000000 | $O_DIRECTORY);
my ($EPERM, $EACCES, $EINVAL, $EOPNOTSUPP) = (1, 13, 22, 95);
my ($FICLONERANGE, $FS_IOC_GETFLAGS, $FS_IOC_SETFLAGS, $FS_NOCOW_FL) = (0x4020940d, 0x80086601, 0x40086602, 0x800000);
my ($EXT4_IOC_MOVE_EXT, $EXT_MAX_BLOCKS) = (0xc028660f, 0xffffffff);
my $cloneLength = 65536;

sub pathOf { '/proc/self/fd/' . fileno $_[0] }

# A `write` holds the lock of the inode. `vfs_removexattr` takes that lock before it checks the permission and the unknown name.
sub awaitLock {
  my ($handle) = @_;
  syscall($removexattr, my $path = pathOf($handle), my $name = 'rollcall.none');
  return grep { $! == $_ } $EOPNOTSUPP, $EACCES, $EPERM;
}

# Asynchronous direct writes outlast the lock. On XFS and btrfs, `generic_remap_file_range_prep` calls `inode_dio_wait` before any clone.
sub awaitByClone {
  my ($handle, $clone) = @_;
  sysopen(my $file, pathOf($handle), $O_RDONLY | $O_NONBLOCK) or return;
  # btrfs clones only between files that agree in the attribute C.
  ioctl($file, $FS_IOC_GETFLAGS, my $flags = '');
  ioctl($clone, $FS_IOC_SETFLAGS, my $noCow = pack 'q', $FS_NOCOW_FL) if unpack('l', $flags) & $FS_NOCOW_FL;
  my $range = pack 'q4', fileno $file, 0, (-s $file) > $cloneLength ? $cloneLength : 0, 0;
  return ioctl($clone, $FICLONERANGE, $range);
}

# `ext4_move_extents` calls `inode_dio_wait` before it refuses a range that starts at EXT_MAX_BLOCKS. Never rely on the length 0 alone: at
# block 0, the kernel takes that length for the whole file. With an empty donor, or a donor on another disk, EINVAL can precede the wait.
sub awaitByMove {
  my ($handle, $donor) = @_;
  (stat $handle)[0] == (stat $donor)[0] && truncate($donor, 1) or return;
  sysopen(my $file, pathOf($handle), $O_RDWR | $O_NONBLOCK) or return;
  my $move = pack 'L2 Q4', 0, fileno $donor, $EXT_MAX_BLOCKS, $EXT_MAX_BLOCKS, 0, 0;
  return !ioctl($file, $EXT4_IOC_MOVE_EXT, $move) && $! == $EINVAL;
}

sub outcomeOf {
  my ($path, $device, $inode, $isDirect) = @_;
  sysopen(my $handle, $path, $O_PATH | $O_NOFOLLOW) or return 'gone';
  my @stats = stat $handle;
  -f _ && $stats[0] eq $device && $stats[1] eq $inode or return 'gone';
  awaitLock($handle) or return 'unknown';
  return 'ended' if !$isDirect || $stats[7] == 0;
  sysopen(my $temporary, $path =~ s,[^/]*\z,,r, $O_TMPFILE | $O_RDWR, 0600) or return 'unknown';
  return 'ended' if awaitByClone($handle, $temporary);
  return $! == $EOPNOTSUPP && awaitByMove($handle, $temporary) ? 'ended' : 'unknown';
}

while (my $line = <STDIN>) {
  my ($hexadecimalPath, @arguments) = split ' ', $line;
  print outcomeOf(pack('H*', $hexadecimalPath), @arguments), "\n";
}
