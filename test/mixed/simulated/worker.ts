import { enableCompileCache, flushCompileCache } from 'node:module';
import type { Job, WorkerMessage } from './simulator-pool.ts';

// Stripping the types of all modules takes several seconds.
enableCompileCache();
const { createSimulator } = await import('./simulator.ts');
const simulate = await createSimulator();
flushCompileCache();

const post = (message: WorkerMessage) => process.send?.(message);
process.on('disconnect', () => process.exit());
process.on('message', async ({ scenario, isTraced, ...options }: Job) => {
  const onTrace = isTraced ? (line: string) => void post({ line }) : undefined;
  const before = process.cpuUsage();
  const outcome = await simulate(scenario, { ...options, onTrace, onProgress: (soFar) => void post({ soFar }) });
  const { user, system } = process.cpuUsage(before);
  post({ outcome, cpuMs: (user + system) / 1_000 });
});
post({ isReady: true });
