import { ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import { groupRecords } from '../apps/records.ts';
import { revisioned } from '../catalog/api.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import { ReconcileLoop } from '../lib/reconcile-loop.ts';
import type { BuildsApi } from './api.ts';
import { BuildController } from './build-controller.ts';
import { BuildLogs } from './build-logs.ts';
import { BuildRunner } from './build-runner.ts';
import { registerCommandHandlers } from './command-handlers.ts';
import { buildCommands } from './commands.ts';
import type { BuildsDeps, BuildsModuleDeps } from './deps.ts';
import { resolveRef } from './git-remote.ts';
import { buildRecords, definitionRecords, queueKey } from './records.ts';
import { buildRoutes } from './routes/builds.ts';
import { definitionRoutes } from './routes/definitions.ts';
import { uploadRoutes } from './routes/uploads.ts';
import { UploadedContexts } from './source/uploaded-contexts.ts';

export const buildsModule = {
  records: [definitionRecords, buildRecords],
  commands: buildCommands,
  routes: [definitionRoutes, buildRoutes, uploadRoutes],
};

/** Creates the services that queue builds, place them by auction, and run those that this host wins. */
export function createBuildsModule(base: BuildsModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog), uploads: new UploadedContexts(base) };
  const { catalog, records, hostChanges } = deps;
  const logs = new BuildLogs(deps);
  const runner = new BuildRunner(deps, logs);
  const controller = new BuildController(deps);
  const maintenance = new ReconcileLoop({
    ...deps,
    what: 'taking over and pruning builds',
    soonMs: 1_000,
    everyMs: 600_000,
    retryMs: 5_000,
    async round() {
      if (!deps.isReady()) throw new ShoalError('not-ready', msg('catalog.not-synced'));
      controller.wakeAll();
      await deleteOrphans(deps);
      await logs.prune();
    },
  });
  registerCommandHandlers(deps);
  const within = (group: string | undefined) => (group === undefined ? [] : [group]);
  const api: BuildsApi = {
    buildContexts: deps.uploads,
    builds: {
      definitions: (group) => catalog.list(definitionRecords.prefix(...within(group))).map(revisioned),
      list: (group) => records.list(buildRecords.prefix(...within(group))).map(({ value }) => value),
      resolveRef: (...args) => resolveRef(deps, ...args),
      log: (...args) => logs.read(...args),
    },
  };

  return {
    api,
    start() {
      catalog.onChange((keys) => {
        if (keys.some(groupRecords.owns)) maintenance.wake();
        for (const build of keys.filter(buildRecords.owns).map((key) => records.get(key))) {
          if (build === undefined) maintenance.wake();
          else controller.wake(build);
        }
        runner.reconcile();
      });
      hostChanges.liveness.on(() => maintenance.wake());
      hostChanges.members.on(() => maintenance.wake());
      maintenance.start();
    },
    stop() {
      maintenance.stop();
      controller.stop();
      runner.stop();
    },
  };
}

/** Deletes the builds of deleted groups, and those that were written during a partition for a deleted definition. */
async function deleteOrphans({ catalog, steward, view, hostId }: BuildsDeps): Promise<void> {
  for (const { key, value: build } of catalog.list(buildRecords.prefix())) {
    const parent = build.definition === undefined ? groupRecords.key(build.group) : queueKey(build);
    if (catalog.record(parent)?.deleted && view.stewardOf(queueKey(build)) === hostId)
      await steward.change(queueKey(build), () => [{ key, value: undefined }]);
  }
}
