"""Moves votes from Redis to PostgreSQL."""
import psycopg2
import redis

queue = redis.Redis("redis")
db = psycopg2.connect("")  # The PG* variables have the address and the login.
db.autocommit = True
cursor = db.cursor()
cursor.execute("CREATE TABLE IF NOT EXISTS votes (choice text NOT NULL)")

while True:
    choice = queue.blpop("votes")[1].decode()
    cursor.execute("INSERT INTO votes VALUES (%s)", [choice])
    print(f"counted a vote for {choice}")
