import { createHash } from 'node:crypto';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import type { CommandTable } from '../catalog/core/command.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { Clock } from '../lib/clock.ts';
import type { ResourcesApi } from './api.ts';
export const resourcesModule = {};

type ResourcesModuleDeps = CatalogServices & {
  readonly commandTable: CommandTable;
  readonly hostId: HostId;
  readonly clock: Clock;
};

/** Gives the routes of all resources their access to the catalog. */
export function createResourcesModule(deps: ResourcesModuleDeps) {
  const { catalog, cipher, clock, runner, steward, commandTable, hostId } = deps;
  const view = catalogViewOf(catalog);
  const resources: ResourcesApi['resources'] = {
    view,
    cipher,
    clock,
    revisionOf: (key) => catalog.get(key)?.revision,
    dryRun(command, actor) {
      runner.validate(command);
      const hash = (content: string | Uint8Array) => createHash('sha256').update(content).digest('hex');
      const context = { nowMs: clock.nowMs(), rng: () => clock.random(), actor, acceptedBy: hostId, hash };
      const verdict = commandTable.decide(command, view, context);
      const refused = verdict.ok ? steward.refusalOf(verdict.writes, view, { command, actor }) : verdict;
      if (refused) throw new ShoalError(refused.code, refused.codedDetail, { fieldErrors: refused.fieldErrors });
    },
  };
  return { api: { resources } };
}
