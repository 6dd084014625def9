"""A web application that records each visit in PostgreSQL and in Redis. It keeps its connections open, so it rarely looks up a name."""
import os
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2
import redis

cache = redis.Redis("redis", socket_timeout=2)
pool = []


def connect():
    connection = psycopg2.connect(
        host="db", dbname="postgres", user="shop", password=os.environ["POSTGRES_PASSWORD"], connect_timeout=2, tcp_user_timeout=2000
    )
    connection.autocommit = True
    return connection


def execute(statement):
    try:
        connection = pool.pop()
        connection.cursor().execute(statement)
    except (IndexError, psycopg2.Error):
        pool.clear()
        connection = connect()
        connection.cursor().execute(statement)
    pool.append(connection)


class Visit(BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            execute("INSERT INTO visits DEFAULT VALUES")
            cache.incr("visits")
        except (psycopg2.Error, redis.RedisError) as error:
            return self.send_error(500, type(error).__name__)
        self.send_response(200)
        self.end_headers()

    def log_request(self, *_):
        pass


if sys.argv[1] == "migrate":
    # A slow migration lasts until the test creates the file.
    while os.environ.get("SLOW_MIGRATION") and not os.path.exists("/tmp/finish"):
        time.sleep(0.2)
    execute("CREATE TABLE IF NOT EXISTS visits (id serial)")
else:
    # The new version also loads slowly, so requests fail although its container runs.
    time.sleep(3 if os.environ.get("SLOW_MIGRATION") else 0)
    ThreadingHTTPServer.request_queue_size = 128
    ThreadingHTTPServer(("", 8000), Visit).serve_forever()
