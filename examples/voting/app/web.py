"""Shows the results, and queues new votes in Redis."""
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2.errors
import redis

CHOICES = ("cats", "dogs")
queue = redis.Redis("redis")


def count_votes():
    with closing(psycopg2.connect("")) as db, db.cursor() as cursor:
        try:
            cursor.execute("SELECT choice, count(*) FROM votes GROUP BY choice")
        except psycopg2.errors.UndefinedTable:  # The worker has not started yet.
            return {}
        return dict(cursor.fetchall())


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        votes = count_votes()
        buttons = " ".join(f'<button formaction="/{name}">{name}: {votes.get(name, 0)}</button>' for name in CHOICES)
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.send_header("Refresh", "3")
        self.end_headers()
        self.wfile.write(f'<!doctype html><title>Vote</title><h1>Cats or dogs?</h1><form method="post">{buttons}</form>\n'.encode())

    def do_POST(self):
        choice = self.path[1:]
        if choice not in CHOICES:
            return self.send_error(404)
        queue.rpush("votes", choice)
        self.send_response(303)
        self.send_header("Location", "/")
        self.end_headers()


ThreadingHTTPServer(("", 8000), Handler).serve_forever()
