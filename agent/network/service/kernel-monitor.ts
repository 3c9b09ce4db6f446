import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { type AffectedPart, affectedPart } from '../core/kernel-events.ts';

type OnChange = (part: AffectedPart) => void;

const RESTART_MS = 2_000;
/** The memory of `nft monitor` grows with every replacement of the table, so the monitors are restarted this often. */
const LIFETIME_MS = 300_000;
/** These programs print a line for each change that may need a repair, and use no CPU in between. */
const MONITORS = {
  firewall: ['nft', 'monitor', 'rules'],
  links: ['ip', '-4', '-oneline', 'monitor', 'link', 'address', 'route'],
} as const;

/** Calls `onChange` whenever firewall rules are deleted, or interfaces, addresses or routes change, until the signal aborts. */
export function monitorKernel(part: keyof typeof MONITORS, onChange: OnChange, signal: AbortSignal): void {
  void keepRunning(MONITORS[part], onChange, signal);
}

async function keepRunning(command: readonly string[], onChange: OnChange, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    // setpriv makes the kernel end the monitor if this process is killed.
    const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...command], {
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: LIFETIME_MS,
      signal,
    });
    createInterface({ input: child.stdout }).on('line', (line) => {
      const part = affectedPart(line);
      if (part !== undefined) onChange(part);
    });
    // Changes may have been missed while no monitor was running. If it cannot run at all, this amounts to polling.
    onChange('all');
    await new Promise((resolve) => child.on('error', resolve).on('close', resolve));
    await sleep(RESTART_MS, undefined, { ref: false });
  }
}
