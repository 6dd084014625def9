"""Overwrites a file with one direct write, or every second page with asynchronous ones, and keeps the file open. Usage: KIND FILE"""
import ctypes
import mmap
import os
import platform
import struct
import sys

PAGE = 4096
IOCB_CMD_PWRITE = 1
IO_SETUP, IO_SUBMIT, IO_GETEVENTS = {'x86_64': (206, 209, 208), 'aarch64': (0, 2, 4)}[platform.machine()]

kind, path = sys.argv[1:]
libc = ctypes.CDLL(None, use_errno=True)
file = os.open(path, os.O_RDWR | os.O_DIRECT)
size = os.fstat(file).st_size
content = mmap.mmap(-1, size)
content.write(b'n' * size)


def call(*args):
    result = libc.syscall(*(ctypes.c_long(arg) if isinstance(arg, int) else arg for arg in args))
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def request(position):
    address = ctypes.addressof(ctypes.c_char.from_buffer(content))
    return ctypes.create_string_buffer(struct.pack('16xHhIQQq16x', IOCB_CMD_PWRITE, 0, file, address, PAGE, position))


if kind == 'synchronous':
    os.pwrite(file, content, 0)
else:
    requests = [request(position) for position in range(0, size, 2 * PAGE)]
    count = len(requests)
    context = ctypes.c_long()
    call(IO_SETUP, count, ctypes.byref(context))
    assert call(IO_SUBMIT, context, count, (ctypes.c_void_p * count)(*map(ctypes.addressof, requests))) == count
    while count > 0:
        count -= call(IO_GETEVENTS, context, 1, count, ctypes.create_string_buffer(32 * count), None)
print('ended', flush=True)
sys.stdin.read()
