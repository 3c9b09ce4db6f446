import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';

const RESTART_MS = 2_000;
/** The memory of `nft monitor` grows with every replacement of the table, so the monitors are restarted this often. */
const LIFETIME_MS = 300_000;
/** These programs print a line for each change that may need a repair, and use no CPU in between. */
const MONITORS = {
  firewall: ['nft', 'monitor', 'destroy', 'rules'],
  links: ['ip', '-4', 'monitor', 'link', 'address', 'route'],
} as const;

/** Calls `onChange` whenever firewall rules are deleted, or interfaces, addresses or routes change, until the signal aborts. */
export function monitorKernel(part: keyof typeof MONITORS, onChange: () => void, signal: AbortSignal): void {
  void keepRunning(MONITORS[part], onChange, signal);
}

async function keepRunning(command: readonly string[], onChange: () => void, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    // setpriv makes the kernel end the monitor if this process is killed.
    const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...command], {
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: LIFETIME_MS,
      signal,
    });
    child.stdout.on('data', onChange);
    // Changes may have been missed while no monitor was running. If it cannot run at all, this amounts to polling.
    onChange();
    await new Promise((resolve) => child.on('error', resolve).on('close', resolve));
    await sleep(RESTART_MS, undefined, { ref: false });
  }
}
