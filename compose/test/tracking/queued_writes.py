"""
Writes that outlast their system call, through AIO and io_uring. A shared file lists each write until the writer has learned of its end, so
another process can read the list while the writer is frozen.
"""
import ctypes, mmap, os, platform, struct, time

IO_SETUP, IO_SUBMIT, IO_GETEVENTS = {'x86_64': (206, 209, 208), 'aarch64': (0, 2, 4)}[platform.machine()]
IO_URING_SETUP, IO_URING_ENTER = 425, 426
IOCB_CMD_PWRITE = 1
IORING_OP_WRITE = 23
IORING_OFF_SQES = 0x10000000
IOSQE_IO_LINK = 4
slot_count = 32
# The inode, the position and the length. A free slot has zeros.
slot_format = struct.Struct('<QQQ')
libc = ctypes.CDLL(None, use_errno=True)


def checked(result):
    if result < 0: raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def system_call(*args):
    while True:
        try:
            return checked(libc.syscall(*(ctypes.c_long(each) if isinstance(each, int) else each for each in args)))
        except InterruptedError:
            pass  # By a freeze, or by the end of a write.


def writes_in_flight(list_path):
    with open(list_path, 'rb') as file: return [write for write in slot_format.iter_unpack(file.read()) if any(write)]


class Ring:
    """The part of io_uring that writes need."""

    def __init__(self):
        parameters = ctypes.create_string_buffer(120)
        self.descriptor = system_call(IO_URING_SETUP, slot_count, parameters)
        self.request_tail, self.request_indexes = struct.unpack_from('<44xI16xI', parameters)
        self.result_head, self.result_tail, self.results = struct.unpack_from('<80xII12xI', parameters)
        self.queues = mmap.mmap(self.descriptor, self.request_indexes + 4 * slot_count)
        self.words = memoryview(self.queues).cast('I')
        self.requests = mmap.mmap(self.descriptor, 64 * slot_count, offset=IORING_OFF_SQES)

    def add(self, slot, descriptor, address, position, length, flags):
        index = self.words[self.request_tail // 4] % slot_count
        struct.pack_into('<BBHiQQIIQ24x', self.requests, 64 * index, IORING_OP_WRITE, flags, 0, descriptor, position, address, length, 0, slot)
        self.words[self.request_indexes // 4 + index] = index
        self.words[self.request_tail // 4] += 1

    def submit(self, count):
        assert system_call(IO_URING_ENTER, self.descriptor, count, 0, 0, None, 0) == count

    def ended(self):
        """Yields the slots and the results."""
        while (head := self.words[self.result_head // 4]) != self.words[self.result_tail // 4]:
            yield struct.unpack_from('<Qi', self.queues, self.results + 16 * (head % (2 * slot_count)))
            self.words[self.result_head // 4] += 1


class QueuedWrites:
    def __init__(self, list_path):
        with open(list_path, 'w+b') as file:
            file.truncate(slot_count * slot_format.size)
            self.list = mmap.mmap(file.fileno(), 0)
        # By the slot.
        self.descriptors = {}
        self.ring = Ring()
        self.context = ctypes.c_ulong()
        system_call(IO_SETUP, slot_count, ctypes.byref(self.context))

    def write_with_aio(self, descriptor, address, position, length):
        self.wait_until(lambda: len(self.descriptors) < slot_count)
        slot = self.note(descriptor, position, length)
        request = ctypes.create_string_buffer(struct.pack('<QIIHhIQQq16x', slot, 0, 0, IOCB_CMD_PWRITE, 0, descriptor, address, length, position))
        system_call(IO_SUBMIT, self.context, 1, ctypes.byref(ctypes.c_void_p(ctypes.addressof(request))))

    def write_with_ring(self, descriptor, address, positions, length):
        """Each write begins after the former write, even if the process is frozen by then."""
        self.wait_until(lambda: len(self.descriptors) + len(positions) <= slot_count)
        for number, position in enumerate(positions, 1):
            flags = IOSQE_IO_LINK if number < len(positions) else 0
            self.ring.add(self.note(descriptor, position, length), descriptor, address, position, length, flags)
        self.ring.submit(len(positions))

    def note(self, descriptor, position, length):
        slot = min(set(range(slot_count)) - set(self.descriptors))
        self.descriptors[slot] = descriptor
        slot_format.pack_into(self.list, slot * slot_format.size, os.fstat(descriptor).st_ino, position, length)
        return slot

    def collect(self):
        if not self.descriptors: return
        events = ctypes.create_string_buffer(32 * slot_count)
        count = system_call(IO_GETEVENTS, self.context, 0, slot_count, events, bytes(16))
        for slot, result in [*struct.iter_unpack('<Q8xq8x', events.raw[:32 * count]), *self.ring.ended()]:
            assert result > 0, f'a queued write has failed with {result}'
            del self.descriptors[slot]
            slot_format.pack_into(self.list, slot * slot_format.size, 0, 0, 0)

    def wait_until(self, condition):
        self.collect()
        while not condition():
            time.sleep(0.0005)
            self.collect()

    def wait_for(self, *descriptors):
        self.wait_until(lambda: not set(descriptors) & set(self.descriptors.values()))
