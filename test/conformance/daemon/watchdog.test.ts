import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';

const module = JSON.stringify(new URL('../../../agent/daemon/watchdog.ts', import.meta.url).href);

/** Runs a script in a new process, with `startWatchdog` imported. */
const run = (script: string) =>
  spawnSync(
    process.execPath,
    ['--input-type=module-typescript', '-e', `import { startWatchdog } from ${module};\n${script}`],
    {
      encoding: 'utf8',
      timeout: 30_000,
    },
  );

describe('watchdog', () => {
  it('kills a process whose event loop hangs, and logs the reason', () => {
    const { signal, stderr } = run('startWatchdog(console, "/dev/null", 500); for (;;);');
    expect(signal).toBe('SIGKILL');
    expect(stderr).toContain('the event loop is blocked; killing the process');
  });

  it('does not kill a responsive process or prevent it from exiting', () => {
    const { status, signal } = run('startWatchdog(console, "/dev/null", 500); setTimeout(() => {}, 1_500);');
    expect({ status, signal }).toEqual({ status: 0, signal: null });
  });

  it('does not kill a process that was stopped with a signal', () => {
    const { status } = run(`startWatchdog(console, "/dev/null", 500);
      (await import('node:child_process')).spawn('sh', ['-c', 'kill -STOP $PPID; sleep 1; kill -CONT $PPID']);`);
    expect(status).toBe(0);
  });

  it('can be stopped', () => {
    const { status } = run(
      '(startWatchdog(console, "/dev/null", 200))(); const end = Date.now() + 600; while (Date.now() < end);',
    );
    expect(status).toBe(0);
  });
});
