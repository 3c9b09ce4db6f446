import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { DetectBuildRequest, Detection } from '../../../protocol/schemas/stacks/build-detection.ts';
import { revisioned } from '../../foundation/catalog/api.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import { commandCheck, commandHandler } from '../../foundation/catalog/extension-points.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { problemCheck } from '../../foundation/hosts/extension-points.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { keptBlobs } from '../../images/blobs/extension-points.ts';
import { imageUses } from '../../images/registry/extension-points.ts';
import { readStack } from '../../workloads/apps/core/stacks.ts';
import { isListed } from '../../workloads/apps/core/stopped-stacks.ts';
import { stackEmptyCheck } from '../../workloads/apps/extension-points.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { stackBuilds } from '../deploys/extension-points.ts';
import type { BuildsApi } from './api.ts';
import { BuildController } from './build-controller.ts';
import { BuildLogs } from './build-logs.ts';
import { BuildRunner } from './build-runner.ts';
import { secretSourcesOf } from './build-secrets.ts';
import { deleteDefinition, putDefinition, submitBuild } from './command-handlers.ts';
import { buildCommands } from './commands.ts';
import { secretsOf } from './core/definitions.ts';
import { parseGitUrl } from './core/git-url.ts';
import { imagesOfBuilds } from './core/images-of-builds.ts';
import { isActive } from './core/progress.ts';
import { withoutSecrets } from './core/queue.ts';
import type { BuildsDeps, BuildsModuleDeps } from './deps.ts';
import { remoteOf, resolveRef } from './git-remote.ts';
import { findBuildProblems, findDeployProblems } from './problems.ts';
import type { QueueId } from './records.ts';
import { buildRecords, definitionRecords, queueIn, queueKey, queuePrefix } from './records.ts';
import { buildRoutes } from './routes/builds.ts';
import { definitionRoutes } from './routes/definitions.ts';
import { uploadRoutes } from './routes/uploads.ts';
import { selectSource } from './source/select-source.ts';
import { UploadedContexts } from './source/uploaded-contexts.ts';
import { serveWorkerBuilds } from './workers/serve-worker-builds.ts';

export const buildsModule = {
  records: [definitionRecords, buildRecords],
  commands: buildCommands,
  routes: [definitionRoutes, buildRoutes, uploadRoutes],
  adds: {
    problemCheck,
    putDefinition: commandHandler('build-definition.put'),
    deleteDefinition: commandHandler('build-definition.delete'),
    submitBuild: commandHandler('build.upload', 'build.commit'),
    gitUrlValid: commandCheck('build-definition.put'),
    secretNotInUse: commandCheck('secret.delete'),
    keptContexts: keptBlobs,
    imagesOfBuilds: imageUses,
    stackHasNoDefinitions: stackEmptyCheck,
    stackBuilds,
  },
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
  serveWorkerBuilds(deps);
  const within = (stack: string | undefined) => (stack === undefined ? [] : [stack]);
  const api: BuildsApi = {
    buildContexts: deps.uploads,
    builds: {
      definitions: (stack) =>
        catalog
          .listReadable(definitionRecords.prefix(...within(stack)))
          .filter(({ value }) => isListed(records, stack, value))
          .map(revisioned),
      list: (stack) =>
        records.listReadable(buildRecords.prefix(...within(stack))).map(({ value }) => withoutSecrets(value)),
      secretSources: (...args) => secretSourcesOf(deps, ...args),
      resolveRef: async ({ stack, spec: { git } }, name, signal) =>
        resolveRef(deps, await remoteOf(deps, stack, git, signal), git, name, signal),
      detect: (...args) => detectBuild(deps, ...args),
      log: (...args) => logs.read(...args),
    },
  };
  const definitionsOf = (stack: string) => records.list(definitionRecords.prefix(stack)).map(({ value }) => value);
  const adds: Implementations<typeof buildsModule.adds> = {
    problemCheck: (state) => [...findDeployProblems(state), ...findBuildProblems(state)],
    putDefinition: (command, context) => putDefinition(deps, command, context),
    deleteDefinition: (command, context) => deleteDefinition(deps, command, context),
    submitBuild: (command, context) => submitBuild(deps, command, context),
    gitUrlValid: ({ spec }) => void parseGitUrl(spec.git.url),
    secretNotInUse: ({ stack, secret }) => {
      const name = definitionsOf(stack).find(({ spec }) => secretsOf(spec).includes(secret))?.name;
      if (name !== undefined) throw new ShoalError('conflict', msg('builds.secret-in-use', { stack, name }));
    },
    stackHasNoDefinitions: (stack) => {
      const name = definitionsOf(stack)[0]?.name;
      if (name !== undefined) throw new ShoalError('conflict', msg('builds.stack-not-empty', { stack, name }));
    },
    stackBuilds: {
      cancellations: (stack) =>
        api.builds
          .list(stack)
          .filter(isActive)
          .map(({ definition, id }) => ({ kind: 'build.cancel', stack, ...(definition && { definition }), id })),
      deletions: (stack) => definitionsOf(stack).map(({ name }) => ({ kind: 'build-definition.delete', stack, name })),
    },
    keptContexts: () => deps.uploads.keptBlobs(),
    imagesOfBuilds: () => imagesOfBuilds(records),
  };

  return { api, stop: () => runner.stop(), adds };
}

/** Returns the Dockerfile that a build of a repository would generate. @throws ShoalError */
async function detectBuild(
  deps: BuildsDeps,
  stack: string,
  { git, recipe = { type: 'dockerfile' } }: DetectBuildRequest,
  actor: Actor,
  signal: AbortSignal,
): Promise<Detection> {
  // A stack that does not exist has no team, so no allow-list would apply.
  if (actor.role !== 'admin' && readStack(deps.records, stack) === undefined)
    throw new ShoalError('not-found', msg('detect.no-stack', { stack }));
  const remote = await remoteOf(deps, stack, git, signal);
  const head = await resolveRef(deps, remote, git, undefined, signal);
  const { detection } = await deps.git.readCommit(remote, { ...head, submodules: git.submodules }, signal, ({ tree }) =>
    selectSource(tree, recipe),
  );
  if (detection === undefined) throw new ShoalError('conflict', msg('detect.not-needed'));
  return detection;
}

/** Deletes the builds of deleted stacks, and those that were written during a partition for a deleted definition. */
async function deleteOrphans({ catalog, steward }: BuildsDeps, queue: QueueId): Promise<void> {
  const parent = queue.definition === undefined ? stackRecords.key(queue.stack) : queueKey(queue);
  for (const key of catalog.keys(queuePrefix(queue)))
    if (catalog.record(parent)?.deleted) await steward.change(queueKey(queue), () => [{ key, value: undefined }]);
}
