import { revisioned } from '../../foundation/catalog/api.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import type { BuildsApi } from './api.ts';
import { BuildController } from './build-controller.ts';
import { BuildLogs } from './build-logs.ts';
import { BuildRunner } from './build-runner.ts';
import { registerCommandHandlers } from './command-handlers.ts';
import { buildCommands } from './commands.ts';
import type { BuildsDeps, BuildsModuleDeps } from './deps.ts';
import { detectBuild } from './detect-build.ts';
import { resolveRef } from './git-remote.ts';
import { buildRecords, definitionRecords, type QueueId, queueIn, queueKey, queuePrefix } from './records.ts';
import { buildRoutes } from './routes/builds.ts';
import { definitionRoutes } from './routes/definitions.ts';
import { uploadRoutes } from './routes/uploads.ts';
import { UploadedContexts } from './source/uploaded-contexts.ts';
import { serveWorkerBuilds } from './workers/serve-worker-builds.ts';

export const buildsModule = {
  records: [definitionRecords, buildRecords],
  commands: buildCommands,
  routes: [definitionRoutes, buildRoutes, uploadRoutes],
};

/** Creates the services that queue builds, place them by auction, and run those that this host wins. */
export function createBuildsModule(base: BuildsModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog), uploads: new UploadedContexts(base) };
  const { catalog, records, controllers } = deps;
  const logs = new BuildLogs(deps);
  const runner = new BuildRunner(deps, logs);
  new BuildController(deps);
  controllers.define({
    name: 'orphaned-builds',
    watches: [
      watchRecords(catalog, [stackRecords, definitionRecords, buildRecords], (key) => [queueKey(queueIn(key))]),
    ],
    keys: () => catalog.keys(buildRecords.prefix()).map((key) => queueKey(queueIn(key))),
    stewardKey: (key) => key,
    requires: ['synced'],
    debounceMs: 1_000,
    reconcile: (key) => deleteOrphans(deps, queueIn(key)),
  });
  controllers.define({
    name: 'build-logs',
    watches: [watchRecords(catalog, [buildRecords], (key) => (catalog.record(key)?.deleted ? 'all' : []))],
    requires: ['synced'],
    debounceMs: 1_000,
    reconcile: () => logs.prune(),
  });
  catalog.onChange(() => runner.reconcile());
  registerCommandHandlers(deps);
  serveWorkerBuilds(deps);
  const within = (stack: string | undefined) => (stack === undefined ? [] : [stack]);
  const api: BuildsApi = {
    buildContexts: deps.uploads,
    builds: {
      definitions: (stack) => catalog.list(definitionRecords.prefix(...within(stack))).map(revisioned),
      list: (stack) => records.list(buildRecords.prefix(...within(stack))).map(({ value }) => value),
      resolveRef: (...args) => resolveRef(deps, ...args),
      detect: (...args) => detectBuild(deps, ...args),
      log: (...args) => logs.read(...args),
    },
  };

  return { api, stop: () => runner.stop() };
}

/** Deletes the builds of deleted stacks, and those that were written during a partition for a deleted definition. */
async function deleteOrphans({ catalog, steward }: BuildsDeps, queue: QueueId): Promise<void> {
  const parent = queue.definition === undefined ? stackRecords.key(queue.stack) : queueKey(queue);
  for (const key of catalog.keys(queuePrefix(queue)))
    if (catalog.record(parent)?.deleted) await steward.change(queueKey(queue), () => [{ key, value: undefined }]);
}
