"""Returns a greeting from the test data, and counts visits in Redis."""
import json
import socket
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path


def count_visit():
    with socket.create_connection(("redis", 6379), timeout=5) as redis:
        redis.sendall(b"INCR visits\r\n")
        return int(redis.makefile().readline().removeprefix(":"))


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        body = {"greeting": Path("/data/greeting.txt").read_text().strip(), "visits": count_visit()}
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


def main():
    ThreadingHTTPServer(("", 8000), Handler).serve_forever()
