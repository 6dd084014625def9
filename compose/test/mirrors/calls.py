"""The other end of python-process.ts. Each request and each reply is a line of JSON. The last two arguments of the program name the pipes."""
import json, sys


def serve(*functions):
    by_name = {function.__name__: function for function in functions}
    with open(sys.argv[-2]) as requests, open(sys.argv[-1], 'w') as replies:
        for line in requests:
            name, *args = json.loads(line)
            try:
                reply = {'result': by_name[name](*args)}
            except OSError as error:
                reply = {'error': repr(error) + repr(error.filename)}
            print(json.dumps(reply), file=replies, flush=True)
