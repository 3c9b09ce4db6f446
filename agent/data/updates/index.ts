import { msg } from '../../../protocol/messages/message.ts';
import { UpdateRequest } from '../../../protocol/schemas/data/update.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { mapReadable } from '../../foundation/catalog/core/reading.ts';
import { problemCheck } from '../../foundation/hosts/extension-points.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { operationKind } from '../../foundation/operations/extension-points.ts';
import { updatePolicyRecords, updateStateRecords } from '../../stacks/deploys/image-update-records.ts';
import { readStack } from '../../workloads/apps/core/stacks.ts';
import { isInBin } from '../../workloads/apps/core/stopped-stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { DRILLS_STEWARD_KEY } from '../backups/drills/records.ts';
import { isDisposable } from '../backups/schedules/core/schedules.ts';
import type { UpdatesApi } from './api.ts';
import { setPolicy, startUpdate } from './core/settings.ts';
import { stackImagesOf } from './core/stack-images.ts';
import type { UpdatesDeps, UpdatesModuleDeps } from './deps.ts';
import { findUpdateProblems } from './problems.ts';
import { describeUpdates, sourceFactsOf } from './read-images.ts';
import { updateRoutes } from './routes.ts';
import { defineUpdate } from './run-update.ts';
import { watchImages } from './watch-images.ts';

const ofStack = {
  resource: ({ stack }: { readonly stack: string }) => ({ type: 'stack', stack }) as const,
  stewardKey: () => DRILLS_STEWARD_KEY,
  references: ({ stack }: { readonly stack: string }) => [stackRecords.key(stack), updatePolicyRecords.key(stack)],
};

const commands = [
  defineCommand('updates.set', {
    ...ofStack,
    decide: setPolicy,
    event: ({ stack }) => ({ kind: 'update.settings-changed', message: msg('updates.event-set', { stack }), stack }),
  }),
  defineCommand('updates.start', {
    ...ofStack,
    route: {
      id: 'startUpdate',
      at: 'POST /v1/stacks/:stack/updates',
      on: 'stack',
      tag: 'stacks',
      summary: 'Update the images of a stack now',
      description:
        'Looks up the tags, tries the new images in a temporary fork, takes a backup and deploys them. It ignores the minimum age and the window, and retries digests that have failed.',
      body: UpdateRequest,
      example: { apps: ['web'] },
      returns: { 202: Operation },
    },
    decide: startUpdate,
    event: ({ stack }) => ({ kind: 'update.requested', message: msg('updates.event-started', { stack }), stack }),
  }),
];

export const updatesModule = {
  records: [updatePolicyRecords, updateStateRecords],
  commands,
  routes: [updateRoutes],
  adds: { problemCheck, update: operationKind('update') },
};

/** Creates the watcher of upstream tags, and the operation that tries new images and deploys them. */
export function createUpdatesModule(base: UpdatesModuleDeps) {
  const records = catalogViewOf(base.catalog);
  const deps: UpdatesDeps = {
    ...base,
    records,
    imagesOf: (stack) => stackImagesOf(records, stack, sourceFactsOf(deps, stack)),
  };
  watchImages(deps);
  const updates: UpdatesApi['updates'] = {
    stacks: () =>
      mapReadable(records.listReadable(stackRecords.prefix()), ({ value: { name } }) =>
        isDisposable(records, name) || isInBin(records, name) ? [] : name,
      ),
    of: (stack) => readStack(records, stack) && describeUpdates(deps, stack),
  };
  const adds: Implementations<typeof updatesModule.adds> = {
    problemCheck: () => findUpdateProblems(deps),
    update: defineUpdate(deps),
  };
  return { api: { updates }, adds };
}
