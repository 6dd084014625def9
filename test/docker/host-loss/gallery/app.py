"""A photo gallery. The web server stores photos, and the worker adds thumbnails. Both write a file first, and then the row that names it."""
import json
import os
import sys
import time
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psycopg2
import redis

uploads = Path("/uploads")
queue = redis.Redis("redis", decode_responses=True)
pool = []


def execute(statement, *values):
    try:
        connection = pool.pop()
    except IndexError:
        connection = psycopg2.connect(connect_timeout=15)
        connection.autocommit = True
    with closing(connection.cursor()) as cursor:
        cursor.execute(statement, values)
        rows = cursor.description and cursor.fetchall()
    pool.append(connection)
    return rows


def store(name, size):
    (uploads / name).write_bytes(os.urandom(size))
    execute("INSERT INTO files VALUES (%s, %s) ON CONFLICT DO NOTHING", name, size)


def upload(name):
    store(name, 4000)
    # The large table changes too, so a backup cannot skip its files.
    execute("UPDATE articles SET views = views + 1 WHERE id = (SELECT ceil(random() * max(id))::bigint FROM articles)")
    queue.rpush("photos", name)


def inventory():
    rows = execute("TABLE files")
    sizes = {file.name: file.stat().st_size for file in os.scandir(uploads)}
    return {"rows": [name for name, _ in rows], "missingFiles": [name for name, size in rows if sizes.get(name) != size]}


class Request(BaseHTTPRequestHandler):
    def do_GET(self):
        match self.path.split("/")[1:]:
            case ["upload", name]:
                result = upload(name)
            case ["inventory"]:
                result = inventory()
            case _:
                result = self.server.version
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(result).encode())

    def log_request(self, *_):
        pass


def fill(megabytes):
    """Puts a fifth of the data into files, and the rest into the database. Four articles fill a page of 8 KB."""
    for index in range(megabytes):
        store(f"archive-{index}", 200_000)
    execute("ALTER SYSTEM SET max_wal_size = 64")
    execute("SELECT pg_reload_conf()")
    text = "SELECT string_agg(md5((n * 64 + k)::text), '') FROM generate_series(1, 61) k"
    execute(f"INSERT INTO articles SELECT n, 0, ({text}) FROM generate_series(1::bigint, %s) n", megabytes * 800_000 // 2048)
    execute("VACUUM ANALYZE articles")
    execute("CHECKPOINT")


match sys.argv[1:]:
    case ["migrate"]:
        execute("CREATE TABLE IF NOT EXISTS files (name text PRIMARY KEY, size int)")
        execute("CREATE TABLE IF NOT EXISTS articles (id bigint PRIMARY KEY, views int, body text)")
    case ["fill", megabytes]:
        fill(int(megabytes))
    case ["digest"]:
        store(f"digest-{time.time_ns() // 1_000_000}", 400)
    case ["work"]:
        while True:
            store(queue.blpop("photos")[1] + ".thumbnail", 400)
    case ["serve", version]:
        ThreadingHTTPServer.request_queue_size = 128
        server = ThreadingHTTPServer(("", 8000), Request)
        server.version = int(version)
        server.serve_forever()
