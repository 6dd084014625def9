"""A shop with orders in PostgreSQL, and files in /app. Like most applications, it reads its secrets once."""
import json
import os
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psycopg2

password = Path("/run/secrets/db_password").read_text().strip()


def query(statement, *values):
    with closing(psycopg2.connect(host="db", user="shop", password=password, connect_timeout=2)) as connection:
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute(statement, values)
        return [row[0] for row in cursor]


def buy(item):
    query("CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY, item text); INSERT INTO orders (item) VALUES (%s) RETURNING id", item)
    for folder in ["uploads", "exports"]:
        Path("/app", folder, item).write_text(item)


def files(folder):
    return sorted(file.read_text() for file in Path("/app", folder).iterdir())


routes = {
    "": lambda: "shop",
    "buy": buy,
    "delete": lambda name: Path("/app/uploads", name).unlink(),
    "orders": lambda: {"rows": query("SELECT item FROM orders ORDER BY item"), "uploads": files("uploads"), "exports": files("exports")},
    "secrets": lambda: {"password": password, "apiKey": os.environ["API_KEY"]},
    "version": lambda: int(query("SHOW server_version_num")[0]) // 10000,
}


class Shop(BaseHTTPRequestHandler):
    def do_GET(self):
        route, *args = self.path[1:].split("/")
        body = json.dumps(routes[route](*args))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(body.encode())


ThreadingHTTPServer(("", 8000), Shop).serve_forever()
