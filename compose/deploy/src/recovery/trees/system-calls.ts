/**
 * The system calls for files that Node lacks: extended attributes, exact times, devices, holes, and waiting for writes. Perl, which every
 * Debian image has, makes a list of these calls in one run. Paths are strings of bytes, and no call follows a symbolic link at the end of its
 * path.
 */
import { toBuffer } from '../../helper/protocol.ts'
import { runProgram } from '../programs.ts'

/**
 * Extended attributes have the form `NAME=VALUE,…`, with hexadecimal names and values, in the order of the names.
 * - `read` returns the attributes, or `gone` unless the path has this inode.
 * - `write` replaces the attributes, and sets the time. `offer` does the same, but leaves out each attribute that the file system refuses.
 * - `ranges` returns `START END …` for the parts of a file that are no holes.
 * - `await` waits for the `write` calls that have begun, and `await-direct` also for asynchronous direct writes. Both leave the file as it
 *   is, and return `ended` if they could wait. The inode is `DEVICE INODE`.
 */
export type SystemCall =
  | [name: 'read', path: string, inode: string]
  | [name: 'write' | 'offer', path: string, seconds: string, nanoseconds: string, attributes: string]
  | [name: 'node', path: string, mode: number, device: string]
  | [name: 'hole', path: string, position: number, length: number]
  | [name: 'ranges', path: string]
  | [name: 'await' | 'await-direct', path: string, inode: string]

/** In the order of the variables in the program's first line. */
const callNumbers: Partial<Record<NodeJS.Architecture, number[]>> = {
  x64: [195, 192, 189, 198, 280, 259, 285, 197],
  arm64: [12, 9, 6, 15, 88, 33, 47, 14],
}

/**
 * The skipped attributes belong to the host or to its file system. XFS shows root each ACL a second time, in its own format.
 *
 * Linux has no call that only waits for the writes of another process, so the program uses calls that wait as their first step:
 * - A `write` holds the lock of the inode. `vfs_removexattr` takes that lock before it checks the permission and the unknown name.
 * - Asynchronous direct writes outlast the lock. `ext4_move_extents` calls `inode_dio_wait` before it refuses a range that starts at
 *   `EXT_MAX_BLOCKS`. A length of 0 is not enough: at block 0, the kernel takes it for the whole file. With an empty donor, or a donor on
 *   another file system, the same error comes before the wait.
 * - On XFS and btrfs, `generic_remap_file_range_prep` calls `inode_dio_wait` before any clone. btrfs clones only between files that agree
 *   in the attribute C.
 */
const program = String.raw`
my ($llistxattr, $lgetxattr, $lsetxattr, $lremovexattr, $utimensat, $mknodat, $fallocate, $removexattr) = map { $_ + 0 } @ARGV;
use Fcntl;
my ($AT_FDCWD, $AT_SYMLINK_NOFOLLOW, $UTIME_OMIT, $PUNCH_HOLE, $SEEK_DATA, $SEEK_HOLE) = (-100, 256, 2**30 - 2, 3, 3, 4);
my ($EPERM, $ENXIO, $EACCES, $EINVAL, $EOPNOTSUPP) = (1, 6, 13, 22, 95);
my ($O_PATH, $O_TMPFILE) = (010000000, 020000000 | O_DIRECTORY);
my ($FICLONERANGE, $FS_IOC_GETFLAGS, $FS_IOC_SETFLAGS, $FS_NOCOW_FL) = (0x4020940d, 0x80086601, 0x40086602, 0x800000);
my ($EXT4_IOC_MOVE_EXT, $EXT_MAX_BLOCKS) = (0xc028660f, 0xffffffff);
my $buffer = "\0" x 65536;
my ($path, $isOffer);
sub fail { die "cannot $_[0] $path: $!\n" }
sub names {
  my $length = syscall($llistxattr, $path, $buffer, length $buffer);
  return () if $length < 0 && $! == $EOPNOTSUPP;
  fail('list the attributes of') if $length < 0;
  return sort grep { !/^(security\.(selinux|ima|evm)$|btrfs\.|trusted\.SGI_ACL_)/ } split /\0/, substr($buffer, 0, $length);
}
sub value {
  my $length = syscall($lgetxattr, $path, my $name = $_[0], $buffer, length $buffer);
  fail("read the attribute $name of") if $length < 0;
  return substr($buffer, 0, $length);
}
sub handle {
  sysopen(my $handle, $path, $O_PATH | O_NOFOLLOW) or return;
  return -f $handle && join(' ', (stat _)[0, 1]) eq "@_" ? $handle : undef;
}
sub pathOf { '/proc/self/fd/' . fileno $_[0] }
sub awaitLock {
  syscall($removexattr, my $link = pathOf($_[0]), my $name = 'rollcall.none');
  return grep { $! == $_ } $EOPNOTSUPP, $EACCES, $EPERM;
}
sub awaitByClone {
  my ($handle, $temporary) = @_;
  sysopen(my $file, pathOf($handle), O_RDONLY | O_NONBLOCK) or return;
  ioctl($file, $FS_IOC_GETFLAGS, my $flags = '');
  ioctl($temporary, $FS_IOC_SETFLAGS, my $noCow = pack 'q', $FS_NOCOW_FL) if unpack('l', $flags) & $FS_NOCOW_FL;
  return ioctl($temporary, $FICLONERANGE, my $range = pack 'q4', fileno $file, 0, -s $file > 65536 ? 65536 : 0, 0);
}
sub awaitByMove {
  my ($handle, $donor) = @_;
  (stat $handle)[0] == (stat $donor)[0] && truncate($donor, 1) or return;
  sysopen(my $file, pathOf($handle), O_RDWR | O_NONBLOCK) or return;
  my $move = pack 'L2 Q4', 0, fileno $donor, $EXT_MAX_BLOCKS, $EXT_MAX_BLOCKS, 0, 0;
  return !ioctl($file, $EXT4_IOC_MOVE_EXT, $move) && $! == $EINVAL;
}
my %calls = (
  read => sub {
    my $attributes = eval { join ',', map { unpack('H*', $_) . '=' . unpack('H*', value($_)) } names() };
    return 'gone' if (lstat $path)[1] ne $_[0];
    return $attributes // die $@;
  },
  write => sub {
    my %wanted = map { map { pack 'H*', $_ } split /=/, $_, 2 } split /,/, $_[2];
    for my $name (grep { !exists $wanted{$_} } names()) {
      syscall($lremovexattr, $path, $name) == 0 or fail("remove the attribute $name of");
    }
    for my $name (keys %wanted) {
      syscall($lsetxattr, $path, $name, $wanted{$name}, length $wanted{$name}, 0) == 0 or $isOffer or fail("set the attribute $name of");
    }
    my $times = pack 'q4', 0, $UTIME_OMIT, $_[0], $_[1];
    syscall($utimensat, $AT_FDCWD, $path, $times, $AT_SYMLINK_NOFOLLOW) == 0 or fail('set the time of');
    return '';
  },
  node => sub {
    syscall($mknodat, $AT_FDCWD, $path, $_[0] + 0, $_[1] + 0) == 0 or fail('create');
    return '';
  },
  hole => sub {
    my ($position, $length) = map { $_ + 0 } @_;
    open(my $file, '+<', $path) or fail('open');
    return '' if syscall($fallocate, fileno $file, $PUNCH_HOLE, $position, $length) == 0;
    sysseek($file, $position, 0);
    $length -= syswrite($file, "\0" x 65536, $length) // fail('write to') while $length > 0;
    return '';
  },
  ranges => sub {
    open(my $file, '<', $path) or fail('open');
    my @ranges;
    while (defined(my $start = sysseek($file, $ranges[-1] // 0, $SEEK_DATA))) {
      push @ranges, $start + 0, 0 + (sysseek($file, $start, $SEEK_HOLE) // last);
    }
    $! == $ENXIO or fail('find the holes of');
    return "@ranges";
  },
  await => sub {
    my $handle = handle(@_) or return 'gone';
    return awaitLock($handle) ? 'ended' : 'unknown';
  },
  'await-direct' => sub {
    my $handle = handle(@_) or return 'gone';
    awaitLock($handle) or return 'unknown';
    my $directory = $path =~ s,[^/]*\z,,r;
    sysopen(my $temporary, $directory, $O_TMPFILE | O_RDWR, 0600) or return 'unknown';
    return 'ended' if awaitByClone($handle, $temporary);
    return $! == $EOPNOTSUPP && awaitByMove($handle, $temporary) ? 'ended' : 'unknown';
  },
);
while (my $line = <STDIN>) {
  my ($name, $hexadecimalPath, @arguments) = split ' ', $line;
  $path = pack 'H*', $hexadecimalPath;
  $isOffer = $name eq 'offer';
  print $calls{$isOffer ? 'write' : $name}->(@arguments), "\n";
}`

/** No argument but the path may contain white space. @returns the result of each call @throws ProgramFailure */
export async function systemCalls(calls: readonly SystemCall[], signal?: AbortSignal): Promise<string[]> {
  if (calls.length === 0) return []
  const numbers = callNumbers[process.arch]
  if (numbers === undefined) throw new Error(`this host's processor is ${process.arch}; expected x64 or arm64`)
  const lines = calls.map(([name, path, ...args]) => `${name} ${toBuffer(path).toString('hex')} ${args.join(' ')}\n`)
  const input = [Buffer.from(lines.join(''))]
  const output = await runProgram(['perl', '-e', program, ...numbers.map(String)], { input, signal })
  return `${output}`.split('\n', calls.length)
}
