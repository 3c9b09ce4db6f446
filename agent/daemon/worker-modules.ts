import { idleControllers } from '../foundation/lib/controllers/controller.ts';
import type { Adapt } from './module-list.ts';

/** The modules that a worker runs, by folder. */
const workerModules: ReadonlySet<string> = new Set([
  'foundation/mesh',
  'foundation/catalog',
  'foundation/events',
  'foundation/hosts',
  'foundation/operations',
  'workloads/runtime',
  'workloads/apps',
  'workloads/secrets',
  'images/blobs',
  'images/registry',
  'storage/volumes',
  'storage/disks',
  'fleet/releases',
  'traffic/network',
  'storage/standbys',
  'inspection/logs',
  'inspection/jobs',
  'inspection/terminal',
  'inspection/files',
  'inspection/metrics',
  'data/links',
  'data/backups/wal',
  'health/diagnostics',
  'fleet/workers',
  'fleet/reboots',
]);

/** Keeps all other modules idle. They are created, because modules ask them questions, but neither they nor their controllers start. */
export const asWorker: Adapt = (folder, deps, create) => {
  if (workerModules.has(folder)) return create(deps);
  const idle = create({ ...deps, controllers: idleControllers });
  return { ...idle, init: undefined, start: undefined, stop: undefined };
};
