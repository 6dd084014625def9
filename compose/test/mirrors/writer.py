"""
Changes files at random, as the services of a unit might, and lists files without any code of the product. Keeps its mappings between requests.
Follows no symbolic link, and opens no pipe and no device.

  writer.py SEED LARGE_SIZE REQUEST_PIPE REPLY_PIPE
"""
import errno, mmap, os, random, shutil, stat, struct, sys, time
from calls import serve
from listing import attributes_of, listing, walk

dice = random.Random(int(sys.argv[1]))
large_size = int(sys.argv[2])
is_root = os.getuid() == 0
names = [b'a', b'b', b'c', b'd', b'e', b'f', b'-rf', b'two words', b'line\n', b'caf\xe9', 'caf\u00e9'.encode(), b'...', b'"\\', b'0', b'n' * 255]
CLOCK_REALTIME_COARSE = 5
tops = []
mappings = []


def pick(is_wanted=lambda mode: True, with_tops=True):
    paths = [path for top in tops for path in walk(top) if (with_tops or path != top) and is_wanted(os.lstat(path).st_mode)]
    return dice.choice(paths)


def any_file(): return pick(stat.S_ISREG)
def any_entry(): return pick(with_tops=False)
def is_plain(mode): return stat.S_ISREG(mode) or stat.S_ISDIR(mode)
def is_within(path, top): return (path + b'/').startswith(top + b'/')
def any_size(): return dice.choice([0, 1, 4095, 4096, 4097, dice.randrange(20_000), dice.randrange(600_000)])
def any_place(): return pick(stat.S_ISDIR) + b'/' + dice.choice(names)


def clear(path):
    if os.path.isdir(path) and not os.path.islink(path): shutil.rmtree(path)
    elif os.path.lexists(path): os.unlink(path)
    return path


def write_at(path, position, content):
    file = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW, 0o644)
    os.pwrite(file, content, position)
    os.close(file)
    return path


def create_file(path=None): return write_at(clear(path or any_place()), 0, dice.randbytes(any_size()))
def create_large_file(): return write_at(create_file(), large_size, b'end')
def create_directory(path=None): os.mkdir(clear(path or any_place()))
def create_symbolic_link(path=None): os.symlink(dice.choice(names + [b'..', b'../a', b'.']), clear(path or any_place()))
def create_pipe(path=None): os.mkfifo(clear(path or any_place()))
def remove(): clear(any_entry())
def truncate(): os.truncate(any_file(), any_size())


def create_device(path=None):
    # The major number 240 is reserved for local use.
    if is_root: os.mknod(clear(path or any_place()), dice.choice([stat.S_IFCHR, stat.S_IFBLK]) | 0o600, os.makedev(240, dice.choice([0, 1, 70_000])))


def change_type():
    dice.choice([create_file, create_directory, create_symbolic_link, create_pipe, create_device])(any_entry())


def write():
    path = any_file()
    return write_at(path, dice.randrange(os.lstat(path).st_size + 5000), dice.randbytes(dice.choice([1, 100, 4096, 30_000])))


def write_and_keep_time():
    path = any_file()
    before = os.lstat(path)
    write_at(path, dice.randrange(before.st_size + 1), dice.randbytes(1))
    os.utime(path, ns=(0, before.st_mtime_ns))
    return path


def write_zeros():
    path = any_file()
    return write_at(path, dice.randrange(os.lstat(path).st_size + 1), bytes(any_size()))


def punch_hole():
    path = any_file()
    with open(path, 'r+b') as file:
        if os.lstat(path).st_size == 0: return
        with mmap.mmap(file.fileno(), 0) as mapping:
            start = dice.randrange(len(mapping)) // mmap.PAGESIZE * mmap.PAGESIZE
            mapping.madvise(mmap.MADV_REMOVE, start, any_size() + 1)
    return path


def map_file():
    path = any_file()
    if os.lstat(path).st_size == 0: return
    with open(path, 'r+b') as file: mappings.append(mmap.mmap(file.fileno(), 0))
    if len(mappings) > 4: mappings.pop(0).close()
    write_mapped()
    return path


def write_mapped():
    """A write to a page that is dirty already changes no time."""
    for mapping in mappings:
        if mapping.size() > 0: mapping[0] = dice.randrange(256)


def link():
    existing = pick(lambda mode: not stat.S_ISDIR(mode), with_tops=False)
    place = any_place()
    if not is_within(existing, place): os.link(existing, clear(place), follow_symlinks=False)
    return place


def replace():
    """Splits a hard link, as an editor does."""
    path = any_file()
    temporary = os.path.dirname(tops[0]) + b'/temporary'
    shutil.copy2(path, temporary)
    if dice.random() < 0.5: write_at(temporary, 0, dice.randbytes(10))
    os.rename(temporary, path)
    return path


def rename():
    source = any_entry()
    place = any_place()
    if not is_within(place, source) and not is_within(source, place): os.rename(source, clear(place))
    return source, place


def swap():
    one = any_entry()
    other = any_entry()
    if is_within(one, other) or is_within(other, one): return
    temporary = os.path.dirname(tops[0]) + b'/temporary'
    os.rename(one, temporary)
    os.rename(other, one)
    os.rename(temporary, other)
    return one, other


def set_owner():
    if is_root: os.lchown(pick(), dice.choice([0, 999, 4_000_000_000]), dice.choice([0, 70, 100_000]))


def set_mode():
    os.chmod(pick(lambda mode: not stat.S_ISLNK(mode)), dice.randrange(0o10000) | (0 if is_root else 0o700))


def set_time():
    nanoseconds = dice.choice([0, -1, -86_400_123_456_789, 4_200_000_000_999_999_999, dice.randrange(2 * 10**18)])
    os.utime(pick(), ns=(0, nanoseconds), follow_symlinks=False)


def set_attribute():
    if is_root and dice.random() < 0.2:
        os.setxattr(any_file(), 'security.capability', struct.pack('<5I', 0x2000000, 1 << 10, 0, 0, 0))
    elif is_root and dice.random() < 0.3:
        os.setxattr(pick(), 'trusted.note', dice.randbytes(5), follow_symlinks=False)
    else:
        os.setxattr(pick(is_plain), dice.choice([b'user.a', b'user.\xe9 =,']), dice.choice([b'', b'0', dice.randbytes(200)]))


def set_large_attribute():
    """Fits on XFS, but neither on ext4 nor on the small btrfs of these tests."""
    os.setxattr(any_file(), 'user.large', dice.randbytes(10_000))


def remove_attribute():
    path = pick(is_plain)
    os.removexattr(path, dice.choice(attributes_of(path)))


def set_acl():
    path = pick(is_plain)
    entries = [(1, 7, -1), (2, dice.randrange(8), 1234), (4, 5, -1), (16, dice.randrange(8), -1), (32, 0, -1)]
    kind = dice.choice(['access', 'default']) if os.path.isdir(path) else 'access'
    os.setxattr(path, f'system.posix_acl_{kind}', struct.pack('<I', 2) + b''.join(struct.pack('<HHi', *each) for each in entries))


weights = {
    create_file: 5, create_large_file: 1, create_directory: 4, create_symbolic_link: 1, create_pipe: 1, create_device: 1, change_type: 2,
    remove: 1, truncate: 2, write: 5, write_and_keep_time: 2, write_zeros: 1, punch_hole: 2, map_file: 3, write_mapped: 3, link: 4,
    replace: 3, rename: 5, swap: 4, set_owner: 1, set_mode: 2, set_time: 2, set_attribute: 2, remove_attribute: 1, set_acl: 2,
}


def act(paths, count, only=''):
    tops[:] = map(os.fsencode, paths)
    done = []
    for action in [globals()[only]] * count if only else dice.choices(list(weights), list(weights.values()), k=count):
        try:
            done.append(f'{action.__name__} {action() or ""}')
        except IndexError:
            pass  # There is no suitable entry.
        except OSError as error:
            if error.errno != errno.EOPNOTSUPP: raise
    return done


def change(paths, count, only):
    done = act(paths, count, only)
    # The test moves the product's clock, so the next change must not get the same ctime.
    end = time.time()
    while time.clock_gettime(CLOCK_REALTIME_COARSE) <= end: time.sleep(0.001)
    return done


if __name__ == '__main__': serve(change, listing)
