"""A shop that acknowledges an order once it is in the database, and its receipt is in the volume."""
import json
import os
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2


def query(sql, *values):
    with closing(psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=5)) as db, db, db.cursor() as cursor:
        cursor.execute(sql, values)
        return [row[0] for row in cursor.fetchall()]


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        number = int(self.path[1:])
        query("INSERT INTO orders VALUES (%s) RETURNING n", number)
        with open(f"/receipts/{number}", "w") as receipt:
            receipt.write("paid")
        self.reply(number)

    def do_GET(self):
        self.reply({"orders": query("SELECT n FROM orders"), "receipts": [int(n) for n in os.listdir("/receipts")]})

    def reply(self, value):
        body = json.dumps(value).encode()
        self.send_response(200)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer(("", 8000), Handler).serve_forever()
