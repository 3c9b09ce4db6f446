import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { keepDeleted } from '../../foundation/catalog/core/deleted-records.ts';
import { commandCheck } from '../../foundation/catalog/extension-points.ts';
import { problemCheck } from '../../foundation/hosts/extension-points.ts';
import { clusterRecords } from '../../foundation/hosts/records.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { manifestRecords } from '../../images/registry/records.ts';
import { networkRecords } from '../../traffic/network/records.ts';
import { appRecords, fileRecords, stackRecords, versionRecords } from '../../workloads/apps/records.ts';
import type { IntegrityApi } from './api.ts';
import { danglingReferences } from './core/references.ts';
import type { RepairView } from './core/repair.ts';
import { isStackBusy } from './core/versions.ts';
import { defineRepairs, type RepairsDeps, runningVersions } from './define-repairs.ts';
import { restoreStacks } from './restore-stacks.ts';

export const integrityModule = {
  records: [
    ...[appRecords, versionRecords].map((kind) => keepDeleted(kind, 5_000)),
    ...[fileRecords, manifestRecords, stackRecords, clusterRecords, networkRecords].map((kind) =>
      keepDeleted(kind, 1_000),
    ),
  ],
  adds: { problemCheck, versionNotInUse: commandCheck('version.delete') },
};

/** Creates the controllers that restore stacks and what apps refer to, and that prune versions. */
export function createIntegrityModule(deps: RepairsDeps) {
  const { catalog, clock } = deps;
  const records: RepairView = { ...catalogViewOf(catalog), record: (key) => catalog.record(key) };
  defineRepairs(deps, records);
  restoreStacks(deps, records);
  const api: IntegrityApi = { danglingReferences: () => danglingReferences(records, clock.nowMs()) };
  const adds: Implementations<typeof integrityModule.adds> = {
    problemCheck: () =>
      api.danglingReferences().map(({ stack, app, kind, name }) => ({
        kind: 'app.missing-reference',
        key: `${kind}/${name}`,
        stack,
        app,
        message: msg('problems.missing-reference', { app: `${stack}/${app}`, kind, name }),
      })),
    versionNotInUse: ({ stack, app, version }) => {
      if (runningVersions(deps, stack, app).includes(version))
        throw new ShoalError('conflict', msg('integrity.version-in-use', { app: `${stack}/${app}`, version }));
      if (isStackBusy(records, stack)) throw new ShoalError('in-progress', msg('integrity.stack-busy', { stack }));
    },
  };
  return { services: {}, api, adds };
}
