import { type ChildProcess, spawn } from 'node:child_process';
import type { Log } from '../foundation/lib/log.ts';

const MAX_PERIOD_MS = 10_000;
/** READY is repeated, so that any message can replace one that was lost. */
const MESSAGE = 'READY=1\nWATCHDOG=1\n';

interface SystemdNotifier {
  /** Asks systemd to wait this long for the agent to stop. */
  extendTimeout(timeoutMs: number): void;
  stop(): void;
}

/**
 * Reports readiness to systemd and keeps its watchdog from firing, as in sd_notify(3). Does nothing without `NOTIFY_SOCKET`.
 *
 * Node.js has no Unix datagram sockets, so socat relays the messages. Unlike `systemd-notify` it keeps running, which matters
 * before systemd 246: a message is dropped if its sender has already exited.
 */
export function notifySystemd(env: NodeJS.ProcessEnv, log: Log): SystemdNotifier {
  const socket = env.NOTIFY_SOCKET;
  if (!socket) return { extendTimeout() {}, stop() {} };
  const address = socket.startsWith('@') ? `ABSTRACT-SENDTO:${socket.slice(1)}` : `UNIX-SENDTO:${socket}`;
  const warn = (error: unknown) => log.warn({ error }, 'cannot notify systemd. Check that socat is installed');
  let relay: ChildProcess | undefined;

  const startRelay = () => {
    const child = spawn('socat', ['-u', 'STDIN', address], { stdio: ['pipe', 'ignore', 'inherit'] });
    child.on('error', warn).once('close', () => {
      relay = undefined;
    });
    child.stdin?.on('error', warn);
    return child;
  };
  const send = (message = MESSAGE) => {
    try {
      relay ??= startRelay();
      if (relay.stdin?.writableLength === 0) relay.stdin.write(message);
    } catch (error) {
      warn(error); // spawn throws if the machine is out of memory
    }
  };

  const timeoutMs = Number(env.WATCHDOG_USEC) / 1_000;
  const timer = setInterval(send, timeoutMs > 0 ? Math.min(timeoutMs / 4, MAX_PERIOD_MS) : MAX_PERIOD_MS);
  send();
  return {
    extendTimeout: (extraMs) => send(`EXTEND_TIMEOUT_USEC=${extraMs * 1_000}\n`),
    stop() {
      clearInterval(timer);
      relay?.kill();
    },
  };
}
