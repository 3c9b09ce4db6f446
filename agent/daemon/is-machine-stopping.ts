import { execFile } from 'node:child_process';
import type { Log } from '../foundation/lib/log.ts';

const TIMEOUT_MS = 15_000;

/** Asks systemd whether the whole machine is shutting down, rather than only this service. Without systemd, it returns false. */
export function isMachineStopping({ NOTIFY_SOCKET, PATH }: NodeJS.ProcessEnv, log: Log): Promise<boolean> {
  if (!NOTIFY_SOCKET) return Promise.resolve(false);
  return new Promise((resolve) => {
    // The exit code is not 0 for any state but `running`.
    execFile('systemctl', ['is-system-running'], { env: { PATH }, timeout: TIMEOUT_MS }, (error, stdout) => {
      const state = stdout.trim();
      if (['', 'unknown', 'offline'].includes(state))
        log.warn({ error, state }, 'cannot ask systemd whether the machine is shutting down. Containers keep running');
      resolve(state === 'stopping');
    });
  });
}
