"""Moves votes from Redis to PostgreSQL."""
import time
from contextlib import closing

import psycopg2
import redis

queue = redis.Redis("redis")


def store_votes(cursor):
    cursor.execute("CREATE TABLE IF NOT EXISTS votes (id uuid PRIMARY KEY, choice text NOT NULL)")
    while True:
        # A vote stays in the queue until it is stored, so an interruption neither loses it nor counts it twice.
        vote = queue.brpoplpush("votes", "votes")
        vote_id, choice = vote.decode().split()
        cursor.execute("INSERT INTO votes VALUES (%s, %s) ON CONFLICT DO NOTHING", [vote_id, choice])
        queue.lrem("votes", 1, vote)
        print(f"counted a vote for {choice}")


while True:
    try:
        with closing(psycopg2.connect(connect_timeout=10)) as db:  # The PG* variables have the address and the login.
            db.autocommit = True
            store_votes(db.cursor())
    except (psycopg2.Error, redis.RedisError) as error:
        print(f"reconnecting: {error}")
        time.sleep(1)
