# shellcheck shell=sh
# Serves file operations inside a container, with BusyBox or GNU tools. Paths arrive as data and are never evaluated.
#
# The first input line is a random boundary. A request is four lines: operation, path ($p) and two arguments ($a and $b). `write` is
# followed by its data. The response is `OUTPUT BOUNDARY:STATUS ERRORS BOUNDARY.` without the outer spaces. A request must wait for
# the previous response, because `head` reads ahead. The script exits when its input closes, so it cannot outlive the agent.
export LC_ALL=C TZ=UTC0 PATH="$PATH:/usr/bin:/bin"
umask 077
format='%f %s %u %g %Y'
fail() { printf '%s\n' "$1" >&2; exit 1; }
regular() { [ -f "$1" ] || { stat -L "$1" >/dev/null && fail 'Not a regular file'; }; }
no_directory() { [ ! -d "$1" ] || fail 'Is a directory'; }
readable() {
  # shellcheck disable=SC2015 # it prints the path if either test fails
  [ -r "$1" ] && { [ ! -d "$1" ] || [ -x "$1" ]; } || { printf %s "$1"; exit; }
  [ -d "$1" ] || return 0
  for each in "$1"/* "$1"/.[!.]* "$1"/..?*; do
    if [ ! -L "$each" ] && { [ -f "$each" ] || [ -d "$each" ]; }; then readable "$each"; fi
  done
}
put() { regular "$p" && { dd bs=1 seek="$a" count=0 conv=notrunc 2>/dev/null && cat; } 1<>"$p"; }
run() {
  case $operation in
    hello) for tool in stat dd head cat; do command -v $tool >/dev/null || exit; done; pwd ;;
    stat) stat -L -c "$format file/" "$p" ;;
    lstat) stat -c "$format file/" "$p" ;;
    list) true <"$p/." && cd -P "$p" && { stat -c "$format %n/" -- .* * || [ $? = 1 ]; } ;;
    unreadable) { [ -d "$p" ] || regular "$p"; } && readable "$p" ;;
    read) regular "$p" && { dd bs=1 skip="$a" count=0 2>/dev/null && head -c "$b"; } <"$p" ;;
    write) head -c "$b" | { (put) || { cat >/dev/null; exit 1; }; } ;;
    create) if [ -e "$p" ]; then regular "$p" && true >>"$p"; else true >>"$p" && echo new; fi ;;
    truncate) regular "$p" && dd if=/dev/null of="$p" bs=1 seek="$a" ;;
    mkdir) mkdir -m "$a" "$p" ;;
    rmdir) rmdir "$p" ;;
    remove) stat "$p" >/dev/null && rm -f "$p" ;;
    rename) no_directory "$a" && mv -f "$p" "$a" ;;
    symlink) no_directory "$p" && ln -s -- "$a" "$p" ;;
    readlink) readlink "$p" ;;
    chmod) chmod "$a" "$p" ;;
    chown) chown "$a" "$p" ;;
    touch) touch -c -t "$a" "$p" ;;
  esac
}
exec 3>&1
read -r boundary
while read -r operation && IFS= read -r p && IFS= read -r a && read -r b; do
  errors=$(run 2>&1 >&3)
  printf '%s:%s %s%s.' "$boundary" $? "$errors" "$boundary"
done
