"""Prints the address at which each NAME:PORT argument accepts a connection, or why it does not, as a JSON object."""
import json
import socket
import sys
from concurrent.futures import ThreadPoolExecutor


def outcome(target):
    name, port = target.rsplit(":", 1)
    try:
        with socket.create_connection((name, int(port)), timeout=5) as connection:
            return connection.getpeername()[0]
    except socket.gaierror:
        return "unknown name"
    except OSError:
        return "no connection"


targets = sys.argv[1:]
with ThreadPoolExecutor(len(targets)) as pool:
    print(json.dumps(dict(zip(targets, pool.map(outcome, targets)))))
