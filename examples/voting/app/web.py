"""Shows the results, and queues new votes in Redis."""
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from uuid import uuid4

import psycopg2.errors
import redis

CHOICES = ("cats", "dogs")
queue = redis.Redis("redis")


def count_votes():
    with closing(psycopg2.connect(connect_timeout=10)) as db, db.cursor() as cursor:
        try:
            cursor.execute("SELECT choice, count(*) FROM votes GROUP BY choice")
        except psycopg2.errors.UndefinedTable:  # The worker has not started yet.
            return {}
        return dict(cursor.fetchall())


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/health":
            self.send_response(204)
            return self.end_headers()
        try:
            votes = count_votes()
        except psycopg2.DatabaseError:
            return self.send_error(503, "PostgreSQL is unavailable")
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
        vote_id = uuid4()
        try:
            queue.lpush("votes", f"{vote_id} {choice}")
        except redis.RedisError:
            return self.send_error(503, "Redis is unavailable")
        self.send_response(303)
        self.send_header("Vote-Id", vote_id)
        self.send_header("Location", "/")
        self.end_headers()


ThreadingHTTPServer(("", 8000), Handler).serve_forever()
