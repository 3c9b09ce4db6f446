import { once } from 'node:events';
import { Worker } from 'node:worker_threads';

/** An event loop that is blocked for this long is considered hung. The service manager restarts the agent after it is killed. */
const HUNG_MS = 30_000;
const CHECKS = 10;

/**
 * The script of the watchdog's thread, which keeps running when the main event loop hangs. It counts missed heartbeats instead of
 * reading a clock. If the whole host is paused, both threads pause together and the process is not killed.
 */
const watchdogScript = `
const { workerData } = require('node:worker_threads');
const heartbeats = new Int32Array(workerData.shared);
let seen = -1;
let missed = 0;
setInterval(() => {
  const now = Atomics.load(heartbeats, 0);
  missed = now === seen ? missed + 1 : 0;
  seen = now;
  if (missed >= workerData.checks) {
    require('node:fs').writeSync(2, JSON.stringify({ level: 60, msg: 'the event loop is blocked; killing the process' }) + '\\n');
    process.kill(process.pid, 'SIGKILL');
  }
}, workerData.periodMs);
`;

/** Starts a watchdog that kills this process if its event loop hangs. Containers are not affected. Returns a function that stops it. */
export async function startWatchdog(hungMs: number = HUNG_MS): Promise<() => Promise<void>> {
  const periodMs = hungMs / CHECKS;
  const shared = new SharedArrayBuffer(4);
  const heartbeats = new Int32Array(shared);
  const worker = new Worker(watchdogScript, {
    eval: true,
    // Do not inherit the process's flags, because some are invalid in a worker.
    execArgv: [],
    workerData: { shared, periodMs, checks: CHECKS },
    resourceLimits: { maxOldGenerationSizeMb: 8, maxYoungGenerationSizeMb: 1 },
  });
  await once(worker, 'online');
  worker.unref();
  const timer = setInterval(() => Atomics.add(heartbeats, 0, 1), periodMs / 2).unref();
  return async () => {
    clearInterval(timer);
    await worker.terminate();
  };
}
