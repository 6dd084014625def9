"""
Remembers the original as it was at some moments, and compares copies with those moments. A copy may have any part of a write that was in flight.

  moments.py LIST_OF_QUEUED_WRITES REQUEST_PIPE REPLY_PIPE
"""
import mmap, os, sys
from calls import serve
from listing import listing
from queued_writes import writes_in_flight

block = 4096
differences_max = 12
# By the time and the top.
moments = {}


def read(path):
    with open(path, 'rb') as file: return file.read()


def read_past_cache(path, size):
    """A cached read during a direct write can leave an old page in the cache. A long direct read at position 0 could make its blocks suspect."""
    with open(os.open(path, os.O_RDONLY | os.O_DIRECT), 'rb') as file, mmap.mmap(-1, (size // block + 2) * block) as buffer:
        with memoryview(buffer) as view:
            os.preadv(file.fileno(), [view[:block]], 0)
            os.preadv(file.fileno(), [view[block:]], block)
        return buffer[:size]


class Moment:
    def __init__(self, top, writes):
        self.contents = {}
        # The positions and lengths of the writes in flight, by the name of the file.
        self.open_ranges = {}

        def remember_file(name, path, stats):
            ranges = self.open_ranges[name] = [(position, length) for inode, position, length in writes if inode == stats.st_ino]
            self.contents[name] = read_past_cache(path, stats.st_size) if ranges else read(path)
            return self.describe(name, stats)

        self.lines = listing(top, False, remember_file)

    def describe(self, name, stats):
        return f'{"in flight" if self.open_ranges.get(name) else stats.st_mtime_ns} {stats.st_size}'

    def differing_blocks(self, name, path):
        expected, found = self.contents[name], bytearray(read(path))
        if len(found) != len(expected): return []
        for position, length in self.open_ranges[name]: found[position:position + length] = expected[position:position + length]
        if found == expected: return []
        return [start // block for start in range(0, len(found), block) if found[start:start + block] != expected[start:start + block]]

    def differences(self, copy):
        found = []

        def compare_file(name, path, stats):
            blocks = self.differing_blocks(name, path) if name in self.contents else []
            if blocks: found.append(f'{name} differs in {len(blocks)} blocks: {blocks[:10]}')
            return self.describe(name, stats)

        lines = listing(copy, True, compare_file)
        found += [f'original: {line}' for line in self.lines if line not in lines]
        found += [f'copy:     {line}' for line in lines if line not in self.lines]
        return found[:differences_max]


def remember(time, tops):
    """Returns the number of writes in flight."""
    writes = writes_in_flight(sys.argv[1])
    moments[time] = {top: Moment(top, writes) for top in tops}
    return len(writes)


def forget_before(time):
    for each in [each for each in moments if each < time]: del moments[each]


def knows(time): return time in moments
def differences(time, top, copy): return moments[time][top].differences(copy)


serve(remember, forget_before, knows, differences)
