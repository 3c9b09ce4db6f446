# shellcheck shell=sh
# Sourced by the launchers of outside programs, just before their `exec`.

# A program that prints an error and ends within 5 seconds has failed to start. The next call saves that error in FILE for `shoal doctor`,
# and waits: 0 seconds, then 1, 3, 7, 15 and at most 31. An error is logged once, however often it repeats.
watch_start() { # FILE
  if [ -s "$1.output" ]; then
    # Times and process ids differ on every start.
    error=$(sed -E 's,[0-9/]{10} [0-9:]{8} ,,; s/[0-9]+#[0-9]+: //' "$1.output" | head -n 20)
    rm "$1.output"
    [ ! -e "$1" ] || [ "$error" = "$(cat "$1")" ] || printf '%s\n' "$error" >&2
    printf '%s\n' "$error" >"$1"
    delay=$(cat "$1.delay" 2>/dev/null || echo 0)
    echo $((delay < 31 ? delay * 2 + 1 : 31)) >"$1.delay"
    sleep "${delay:-0}" 9>&-
  fi
  rm -f "$1.pipe"
  mkfifo "$1.pipe"
  # Descriptor 9 is the lock of shoal-ingress, which only nginx may hold.
  (
    exec 9>&-
    relay_errors "$1" <"$1.pipe" >&2 &
  )
  exec 2>"$1.pipe"
}

relay_errors() { # FILE
  if [ -e "$1" ]; then
    timeout --foreground 5 cat >"$1.output" && return
    cat "$1.output"
  else
    timeout --foreground 5 tee "$1.output" && return
  fi
  rm -f "$1" "$1.output" "$1.delay"
  exec cat
}
