import { idleControllers } from '../foundation/lib/controllers/controller.ts';
import type { Adapt } from './module-list.ts';

/** The modules that a worker runs, by folder. */
const workerModules: ReadonlySet<string> = new Set([
  'mesh',
  'catalog',
  'events',
  'hosts',
  'runtime',
  'apps',
  'secrets',
  'blobs',
  'images',
  'volumes',
  'disks',
  'releases',
  'network',
  'standbys',
  'logs',
  'jobs',
  'terminal',
  'files',
  'metrics',
  'links',
  'diagnostics',
  'workers',
  'reboots',
]);

/** Keeps all other modules idle. They are created, because modules ask them questions, but neither they nor their controllers start. */
export const asWorker: Adapt = (folder, deps, create) => {
  if (workerModules.has(folder)) return create(deps);
  const idle = create({ ...deps, controllers: idleControllers });
  return { ...idle, init: undefined, start: undefined, stop: undefined };
};
