"""
Keeps writing in every way that the kernel's events must cover, also between the requests. Large tables get the writes to ranges, and
mirrors/writer.py changes two trees of small files. Both move entries to and from a directory that has no mirror.

The kernel does not keep its cache and the disk equal if other access overlaps a direct write in flight, so the writer avoids that.

  concurrent-writer.py SEED LARGE_SIZE DISK LIST_OF_QUEUED_WRITES REQUEST_PIPE REPLY_PIPE
"""
import collections, ctypes, errno, fcntl, mmap, os, struct, sys, threading, time, traceback
import writer
from calls import serve
from queued_writes import QueuedWrites, checked, libc

AT_FDCWD, RENAME_EXCHANGE = -100, 2
KEEP_SIZE, PUNCH_HOLE, COLLAPSE_RANGE, ZERO_RANGE, INSERT_RANGE = 1, 2, 8, 16, 32
RWF_DONTCACHE = 0x80
EXT4_IOC_MOVE_EXT = 0xc028660f
block = 4096
length_max = 24 * block
table_size = 512 * block
dice = writer.dice
disk = sys.argv[3]
queue = QueuedWrites(sys.argv[4])
libc.mmap.restype = ctypes.c_void_p
libc.mmap.argtypes = [ctypes.c_void_p, ctypes.c_size_t, ctypes.c_int, ctypes.c_int, ctypes.c_int, ctypes.c_long]
libc.fallocate.argtypes = [ctypes.c_int, ctypes.c_int, ctypes.c_long, ctypes.c_long]
noise = mmap.mmap(-1, 3 * table_size)
noise.write(dice.randbytes(len(noise)))
noise_address = ctypes.addressof(ctypes.c_char.from_buffer(noise))


def any_start(): return dice.randrange(table_size // block) * block
def any_length(): return 1 + dice.randrange(2 * block if dice.random() < 0.85 else length_max)
def whole(length): return -(-length // block) * block
def aligned(position): return position // block * block


def content(length):
    start = any_start()
    return memoryview(noise)[start:start + length]


class Table:
    def __init__(self, name, size=table_size):
        self.path = f'{disk}/tables/{dice.choice("ab")}/{name}'
        self.usual_size = size
        self.open()
        for position in range(0, size, table_size // 2): os.pwrite(self.cached, content(table_size // 2), position)

    def open(self):
        self.cached = os.open(self.path, os.O_RDWR | os.O_CREAT | os.O_EXCL, 0o600)
        self.direct_descriptor = None
        self.mapping = None

    def close(self):
        if self.mapping is not None: checked(libc.munmap(self.mapping, len(self.mapping)))
        if self.direct_descriptor is not None: os.close(self.direct_descriptor)
        os.close(self.cached)

    @property
    def direct(self):
        if self.direct_descriptor is None: self.direct_descriptor = os.open(f'/proc/self/fd/{self.cached}', os.O_RDWR | os.O_DIRECT)
        return self.direct_descriptor

    @property
    def memory(self):
        """Reaches beyond the end of the file."""
        if self.mapping is None:
            length = 2 * self.usual_size
            address = libc.mmap(None, length, mmap.PROT_READ | mmap.PROT_WRITE, mmap.MAP_SHARED, self.cached, 0)
            self.mapping = (ctypes.c_char * length).from_address(address)
        return memoryview(self.mapping).cast('B')

    @property
    def size(self): return os.fstat(self.cached).st_size

    def idle(self):
        queue.wait_for(self.cached, self.direct_descriptor)
        return self

    def any_position(self):
        """A third of the changes go to a few places, so that pages change again while they are dirty."""
        room = self.size - 2 * length_max
        if dice.random() < 0.33: return aligned(room // 4) * dice.randrange(4) + dice.choice([0, dice.randrange(block)])
        return dice.randrange(room)

    def near_end(self): return aligned(self.size) - length_max - dice.randrange(1, 30) * block
    def allocate(self, mode, position, length): checked(libc.fallocate(self.cached, mode, position, length))

    def store(self, position, length):
        self.memory[position:position + length] = content(length)


for directory in ['tables/a', 'tables/b', 'data', 'uploads', 'outside/tables', 'outside/files']: os.makedirs(f'{disk}/{directory}')
trees = [f'{disk}/{directory}' for directory in ['outside/files', 'data', 'uploads']]
# An event that makes a whole file suspect would hide a missing event, so most tables get only some kinds of writes.
archive = Table('archive', 4 * table_size)
plain, resident, visited, browsed, uncached, mixed = map(Table, ['plain', 'resident', 'visited', 'browsed', 'uncached', 'mixed'])
tables = [archive, plain, resident, visited, browsed, uncached, mixed]
# This mapping precedes the first event, and never causes a fault that loads a page.
resident.store(0, table_size)
stored_places = collections.deque()
next_burst = 0


def one_of(*candidates):
    table = dice.choice(candidates).idle()
    if not 0.7 < table.size / table.usual_size < 1.3: os.ftruncate(table.cached, table.usual_size)
    return table


def any_table(): return one_of(*tables)
def reshaped_table(): return one_of(plain, plain, visited, uncached, mixed)
def mapped_table(): return one_of(resident, resident, mixed)


def direct_table():
    table = dice.choice([uncached, uncached, mixed])
    queue.wait_for(table.cached)
    return table


def write(table=None):
    table = table or any_table()
    os.pwrite(table.cached, content(any_length()), table.any_position())


def write_archive(): write(archive.idle())


def burst():
    """Too much for a brief pause."""
    global next_burst
    if time.monotonic() < next_burst: return write_archive()
    os.pwrite(archive.idle().cached, content(dice.randrange(3_100_000, 4_000_000)), dice.randrange(2 * table_size))
    next_burst = time.monotonic() + 0.1


def append():
    table = reshaped_table()
    os.pwrite(table.cached, content(any_length()), table.size + dice.choice([0, 0, dice.randrange(3 * block)]))


def write_and_drop():
    table = reshaped_table()
    vector = struct.pack('<QQ', noise_address + any_start(), any_length())
    try:
        checked(libc.pwritev2(table.cached, vector, 1, ctypes.c_long(table.any_position()), RWF_DONTCACHE))
    except OSError as error:
        if error.errno != errno.EOPNOTSUPP: raise
        write(table)


def send_file():
    source, target = any_table(), any_table()
    os.lseek(target.cached, target.any_position(), os.SEEK_SET)
    os.sendfile(target.cached, source.cached, source.any_position(), any_length())


def copy_range():
    source, target = dice.sample(tables, 2)
    start, position = (ctypes.byref(ctypes.c_long(table.idle().any_position())) for table in [source, target])
    checked(libc.copy_file_range(source.cached, start, target.cached, position, ctypes.c_size_t(any_length()), 0))


def store():
    table = mapped_table()
    table.store(table.any_position(), any_length())


def store_twice():
    """The second store to a page comes a little later, and is the last. It causes no event unless the page has been flushed."""
    position = dice.randrange(table_size - 8)
    stored_places.append(position)
    resident.idle().store(position, 8)
    if len(stored_places) > 12: resident.store(stored_places.popleft(), 8)


def store_briefly():
    table = one_of(visited)
    length = any_length()
    position = aligned(table.any_position())
    if dice.random() < 0.5: os.pwrite(table.cached, content(1), position)
    with mmap.mmap(table.cached, length, offset=position) as mapping: mapping.write(content(length))


def load_and_store():
    """The load maps the cached pages around it."""
    table = one_of(browsed)
    with mmap.mmap(table.cached, block, offset=aligned(table.any_position())) as mapping: mapping[0] ^= 1


def read_into_mapping():
    table = mapped_table()
    position = table.any_position()
    os.preadv(archive.idle().cached, [table.memory[position:position + any_length()]], archive.any_position())


def read_directly_into_mapping():
    table = mapped_table()
    position = aligned(table.any_position())
    os.preadv(uncached.idle().direct, [table.memory[position:position + whole(any_length())]], aligned(uncached.any_position()))


def write_directly():
    table = one_of(uncached, uncached, mixed)
    position = dice.choice([0, aligned(table.size), *[aligned(table.any_position())] * 6])
    os.pwrite(table.direct, content(whole(any_length())), position)


def write_with_aio():
    table = direct_table()
    queue.write_with_aio(table.direct, noise_address + any_start(), aligned(table.any_position()), whole(any_length()))


def write_with_ring():
    table = dice.choice(tables)
    queue.wait_for(table.direct_descriptor)
    positions = [table.any_position() for _ in range(dice.choice([1, 1, 4]))]
    queue.write_with_ring(table.cached, noise_address + any_start(), positions, any_length())


def write_directly_with_ring():
    table = direct_table()
    positions = [aligned(table.any_position()) for _ in range(dice.choice([1, 1, 8]))]
    queue.write_with_ring(table.direct, noise_address + any_start(), positions, whole(any_length()))


def allocate():
    table = reshaped_table()
    table.allocate(dice.choice([0, KEEP_SIZE]), dice.choice([table.size, table.any_position()]), any_length())


def punch():
    table = reshaped_table()
    table.allocate(PUNCH_HOLE | KEEP_SIZE, table.any_position(), any_length())


def zero():
    table = reshaped_table()
    table.allocate(ZERO_RANGE, table.any_position(), any_length())


def collapse():
    table = reshaped_table()
    table.allocate(COLLAPSE_RANGE, table.near_end(), whole(any_length()))


def insert():
    table = reshaped_table()
    table.allocate(INSERT_RANGE, table.near_end(), whole(any_length()))


def truncate():
    """The size often returns, and then only the event tells of the zeros."""
    table = reshaped_table()
    size = table.size
    os.pwrite(table.cached, content(block), size - block)
    os.ftruncate(table.cached, size - any_length())
    if dice.random() < 0.7: os.ftruncate(table.cached, size)


def grow():
    table = reshaped_table()
    os.ftruncate(table.cached, table.size + any_length())


def move_extents():
    """As in e4defrag, the donor is a scratch file."""
    table = reshaped_table()
    position, length = aligned(table.any_position()), whole(any_length())
    os.pwrite(table.cached, content(length), position)
    os.fdatasync(table.cached)
    with open(os.open(f'{disk}/outside', os.O_TMPFILE | os.O_RDWR), 'wb') as donor:
        os.posix_fallocate(donor.fileno(), position, length)
        request = struct.pack('<IIQQQQ', 0, donor.fileno(), position // block, position // block, length // block, 0)
        try:
            fcntl.ioctl(table.cached, EXT4_IOC_MOVE_EXT, request)
        except OSError as error:
            # Another process reads the pages.
            if error.errno != errno.EBUSY: raise


def flush(): os.fdatasync(any_table().cached)
def evict(): os.posix_fadvise(reshaped_table().cached, 0, 0, os.POSIX_FADV_DONTNEED)


def recreate():
    """The new file usually gets the same inode and the same size, and has holes where the former file had data."""
    table = one_of(plain, visited, uncached)
    size = table.size
    table.close()
    for name in [table.path, f'{disk}/tables/link']:
        if os.path.exists(name): os.unlink(name)
    table.open()
    os.ftruncate(table.cached, size)
    os.pwrite(table.cached, content(table_size // 2), dice.choice([0, size - table_size // 2]))


def exchange(one, other): checked(libc.renameat2(AT_FDCWD, os.fsencode(one), AT_FDCWD, os.fsencode(other), RENAME_EXCHANGE))


def move_table():
    table = dice.choice(tables[1:])
    path = f'{disk}/{dice.choice(["tables", "tables/a", "tables/b", "outside/tables"])}/{dice.randrange(10**9)}'
    os.rename(table.path, path)
    table.path = path
    write(table.idle())


def exchange_tables():
    one, other = dice.sample(tables[1:], 2)
    exchange(one.path, other.path)
    one.path, other.path = other.path, one.path


def exchange_directories():
    one, other = (f'{disk}/{name}' for name in dice.sample(['tables/a', 'tables/b', 'outside/tables'], 2))
    exchange(one, other)
    for table in tables:
        directory, name = os.path.split(table.path)
        table.path = f'{ {one: other, other: one}.get(directory, directory)}/{name}'
    write()


def link_table():
    path = f'{disk}/tables/link'
    if os.path.exists(path): os.unlink(path)
    else: os.link(dice.choice(tables).path, path)


def change_files(): writer.act(trees, 1)
def rename_files(): writer.act(trees, 1, dice.choice(['rename', 'swap', 'link', 'create_directory', 'create_file', 'write']))
def change_metadata(): writer.act(trees, 1, dice.choice(['set_mode', 'set_owner', 'set_time']))
def change_attributes(): writer.act(trees, 1, dice.choice(['set_attribute', 'remove_attribute', 'set_acl']))


writer.act(trees, 50)
lock = threading.Lock()
chosen = []
rest = 0.01


def step(count):
    for _ in range(count if chosen else 0):
        globals()[dice.choice(chosen)]()
        queue.collect()


def keep_writing():
    try:
        while True:
            with lock: step(1)
            time.sleep(rest)
    except Exception:
        traceback.print_exc()
        os._exit(1)


def choose(operations, seconds_between_steps):
    """Returns when all earlier writes have ended."""
    global rest
    with lock:
        queue.wait_until(lambda: not queue.descriptors)
        chosen[:] = operations
        rest = seconds_between_steps


def advance(count):
    with lock: step(count)


def perform(operations):
    with lock:
        for operation in operations: globals()[operation]()


def flood(count):
    """Causes events, as a busy neighbour on the same file system does."""
    with lock, open(f'{disk}/outside/flood', 'wb', buffering=0) as file:
        for _ in range(count): os.pwrite(file.fileno(), b'x', 0)


threading.Thread(target=keep_writing, daemon=True).start()
serve(choose, advance, perform, flood)
