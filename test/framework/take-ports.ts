const LISTENERS = [5000, 5001, 7420].flatMap((port) => [
  `TCP4-LISTEN:${port},bind=127.0.0.1`,
  `TCP6-LISTEN:${port},bind=[::1]`,
  `TCP6-LISTEN:${port}`,
]);

/** A shell command in which `nobody` tries to listen on the agent's loopback ports. It prints those that are not refused. */
export const TAKE_PORTS = `for listener in '${LISTENERS.join("' '")}'; do
  setpriv --reuid=65534 --regid=65534 --clear-groups socat "$listener,reuseaddr,reuseport,accept-timeout=0.1" /dev/null 2>&1 |
    grep 'bind.*Address already in use' >/dev/null || echo "$listener"
done`;
