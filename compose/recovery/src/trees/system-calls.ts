/**
 * The system calls for files that Node lacks: extended attributes, exact times, devices and holes. Perl, which every Debian image has, makes
 * these calls, and keeps running between them. Paths are strings of bytes, and no call follows a symbolic link at the end of its path.
 */
import { toBuffer } from 'rollcall-core/files/byte-paths'
import { ProgramPool } from '../system/program-pool.ts'
import { isTurnOver, nextTurn } from '../system/turns.ts'

/**
 * Extended attributes have the form `NAME=VALUE,…`, with hexadecimal names and values, in the order of the names.
 * - `read` returns the attributes, or `gone` unless the path has this inode.
 * - `write` replaces the attributes, and sets the time. `offer` does the same, but leaves out each attribute that the file system refuses.
 * - `ranges` returns `START END …` for the parts of a file that are no holes.
 * - `extents` returns `START DISK_POSITION LENGTH FLAGS …` for a range of a file, as FIEMAP reports them, and otherwise nothing.
 * - `evict` removes the clean pages of a range from the page cache, and begins to write the dirty pages.
 * - `touch` gives the file with this inode a new ctime and atime, if the file allows that. The mtime stays.
 */
export type SystemCall =
  | [name: 'read' | 'touch', path: string, inode: string]
  | [name: 'write' | 'offer', path: string, seconds: string, nanoseconds: string, attributes: string]
  | [name: 'node', path: string, mode: number, device: string]
  | [name: 'hole', path: string, position: number, length: number]
  | [name: 'ranges', path: string]
  | [name: 'extents' | 'evict', path: string, start: number, end: number]

/** In the order of the variables in the program's first line. */
const callNumbers: Partial<Record<NodeJS.Architecture, number[]>> = {
  x64: [195, 192, 189, 198, 280, 259, 285, 221],
  arm64: [12, 9, 6, 15, 88, 33, 47, 223],
}

/** The skipped attributes belong to the host or to its file system. XFS shows root each ACL a second time, in its own format. */
const program = String.raw`
my ($llistxattr, $lgetxattr, $lsetxattr, $lremovexattr, $utimensat, $mknodat, $fallocate, $fadvise) = map { $_ + 0 } @ARGV;
my ($AT_FDCWD, $AT_SYMLINK_NOFOLLOW, $UTIME_NOW, $UTIME_OMIT, $PUNCH_HOLE, $SEEK_DATA, $SEEK_HOLE) = (-100, 256, 2**30 - 1, 2**30 - 2, 3, 3, 4);
my ($ENXIO, $EOPNOTSUPP, $FS_IOC_FIEMAP, $FADV_DONTNEED) = (6, 95, 0xc020660b, 4);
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
  touch => sub {
    my $times = pack 'q4', 0, $UTIME_NOW, 0, $UTIME_OMIT;
    syscall($utimensat, $AT_FDCWD, $path, $times, $AT_SYMLINK_NOFOLLOW) if (lstat $path)[1] eq $_[0];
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
  extents => sub {
    my ($start, $end) = @_;
    open(my $file, '<', $path) or fail('open');
    my @extents;
    while ($start < $end) {
      my $map = pack 'Q2 L4 x57344', $start, $end - $start, 0, 0, 1024, 0;
      ioctl($file, $FS_IOC_FIEMAP, $map) or last;
      my $count = unpack 'x20 L', $map or last;
      push @extents, unpack "x32 (Q3 x16 L x12)$count", $map;
      $extents[-4] + $extents[-2] > $start or last;
      $start = $extents[-4] + $extents[-2];
    }
    return "@extents";
  },
  evict => sub {
    open(my $file, '<', $path) or fail('open');
    syscall($fadvise, fileno $file, $_[0] + 0, $_[1] - $_[0], $FADV_DONTNEED);
    return '';
  },
);
while (my $line = <STDIN>) {
  if ($line eq "\n") {
    local $| = 1;
    print "\n";
    next;
  }
  my ($name, $hexadecimalPath, @arguments) = split ' ', $line;
  $path = pack 'H*', $hexadecimalPath;
  $isOffer = $name eq 'offer';
  print $calls{$isOffer ? 'write' : $name}->(@arguments), "\n";
}`

const numbers = callNumbers[process.arch]
const pool = new ProgramPool(['perl', '-e', program, ...(numbers ?? []).map(String)])

/** No argument but the path may contain white space. @returns the result of each call @throws ProgramFailure */
export async function systemCalls(calls: readonly SystemCall[], signal?: AbortSignal): Promise<string[]> {
  if (calls.length === 0) return []
  if (numbers === undefined) throw new Error(`this host's processor is ${process.arch}; expected x64 or arm64`)
  const lines = calls.map(([name, path, ...args]) => `${name} ${toBuffer(path).toString('hex')} ${args.join(' ')}`)
  // Other work must not take the process that was prepared for a pause.
  if (isTurnOver()) await nextTurn()
  return pool.ask(lines, signal)
}

/** Call before a pause, so that the pause starts no program. */
export const prepareSystemCalls = (): Promise<void> => pool.prepare()
