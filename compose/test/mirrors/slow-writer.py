"""
Begins writes that outlast the request, because a cgroup limits this process. Each write copies a source file into a table.

  slow-writer.py REQUEST_PIPE REPLY_PIPE
"""
import ctypes, mmap, os, platform, struct, time
from concurrent.futures import ThreadPoolExecutor
from calls import serve

IO_SETUP, IO_DESTROY, IO_SUBMIT, IO_GETEVENTS = {'x86_64': (206, 207, 209, 208), 'aarch64': (0, 1, 2, 4)}[platform.machine()]
IOCB_CMD_PWRITE = 1
page_size = 16_384
libc = ctypes.CDLL(None, use_errno=True)
threads = ThreadPoolExecutor(8)
# By the path of the table.
writes = {}


def system_call(*args):
    result = libc.syscall(*(ctypes.c_long(each) if isinstance(each, int) else each for each in args))
    if result < 0: raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def aligned_content(source):
    content = mmap.mmap(-1, os.path.getsize(source))
    with open(source, 'rb') as file: file.readinto(content)
    return content


def asynchronous(table, position, source):
    """Submits all pages at once, as InnoDB does. No lock and no system call of this process covers them afterwards."""
    content = aligned_content(source)
    address = ctypes.addressof(ctypes.c_char.from_buffer(content))
    count = len(content) // page_size
    context = ctypes.c_ulong()
    system_call(IO_SETUP, count, ctypes.byref(context))
    with open(os.open(table, os.O_RDWR | os.O_DIRECT), 'wb', buffering=0) as file:
        blocks = [
            ctypes.create_string_buffer(struct.pack('<QIIHhIQQqQII', 0, 0, 0, IOCB_CMD_PWRITE, 0, file.fileno(), address + start, page_size, position + start, 0, 0, 0))
            for start in range(0, len(content), page_size)
        ]
        assert system_call(IO_SUBMIT, context, count, (ctypes.c_void_p * count)(*map(ctypes.addressof, blocks))) == count
        events = ctypes.create_string_buffer(32 * count)
        assert system_call(IO_GETEVENTS, context, count, count, events, None) == count
    system_call(IO_DESTROY, context)
    assert all(result == page_size for _, _, result, _ in struct.iter_unpack('<QQqq', events.raw))


def write_at_once(table, flags, position, content):
    with open(os.open(table, os.O_WRONLY | flags), 'wb', buffering=0) as file:
        assert os.pwrite(file.fileno(), content, position) == len(content)


def direct(table, position, source):
    write_at_once(table, os.O_DIRECT, position, aligned_content(source))


def buffered(table, position, source):
    """Writes from a mapping whose pages must first come from the slow disk."""
    with open(source, 'rb') as file:
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        with mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as content:
            write_at_once(table, 0, position, content)


def begin(kind, table, position, source):
    """Returns when the kernel has the write."""
    before = os.stat(table).st_ctime_ns
    writes[table] = threads.submit(globals()[kind], table, position, source)
    while os.stat(table).st_ctime_ns == before and not writes[table].done(): time.sleep(0.001)


def collect(waits):
    """Returns the tables whose writes have ended since the last call."""
    ended = [table for table, write in writes.items() if waits or write.done()]
    for table in ended: writes.pop(table).result()
    return ended


serve(begin, collect)
