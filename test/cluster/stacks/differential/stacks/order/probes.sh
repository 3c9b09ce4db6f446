db() {
  on_stop() { can 'stops after app' has app-2-stopped; }
  serve
  after connected
  mark db-ready
}

early() {
  # Only SIGKILL ends this container.
  trap '' TERM
  retry timeout 20 wget -O- http://db:8000
  can 'connects to db before it is healthy' test ! -e /journal/db-ready
  mark connected
}

migrate() {
  can 'starts after db is healthy' has db-ready
  see 'first connection to db' fetch db
  sleep 1
  mark migrated
  exit 0
}

app() {
  on_stop() {
    sleep 1
    see 'connects to db while it stops' fetch db
    mark app-$run-stopped
  }
  [ $run = 1 ] || can 'starts after old container stopped' has app-1-stopped
  can 'starts after migration' has migrated
  see 'first connection to db' fetch db
  touch /tmp/ready
}

seed() { exit 0; }

follower() { can 'starts after migration' has migrated; }
