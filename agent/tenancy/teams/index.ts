import { msg } from '../../../protocol/messages/message.ts';
import { isSequential } from '../../../protocol/schemas/foundation/operation.ts';
import { teamResourceKinds } from '../../../protocol/schemas/resource-kinds.ts';
import { canAcquire } from '../../foundation/access/extension-points.ts';
import type { AccessServices } from '../../foundation/access/index.ts';
import { ownerRecords, teamRecords } from '../../foundation/access/records.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CommandTable } from '../../foundation/catalog/core/command.ts';
import { resourceRecords } from '../../foundation/catalog/core/resource-records.ts';
import { commandCheck, commandPreparation, extraWrites } from '../../foundation/catalog/extension-points.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import type { OperationsServices } from '../../foundation/operations/index.ts';
import { isOrphanItem } from '../../foundation/resources/core/items.ts';
import { mayBuildUnconfined } from '../../stacks/builds/extension-points.ts';
import { stackNeeds } from '../../stacks/deploys/extension-points.ts';
import { readStack } from '../../workloads/apps/core/stacks.ts';
import { containerConfinement, ownHostRule } from '../../workloads/runtime/extension-points.ts';
import type { TeamsApi } from './api.ts';
import { teamCommands } from './commands.ts';
import { acquiredBy, disconnectRepositories, settleOwnership } from './core/acquire-name.ts';
import { askForApproval, assumedApprovals, endDeletedApprovals, warningOf } from './core/approvals.ts';
import { confinementOf } from './core/confinement.ts';
import { grantUses } from './core/grant-uses.ts';
import { grantedClusters } from './core/grants.ts';
import { isolationGuard } from './core/isolation-guard.ts';
import { listTeams } from './core/list-teams.ts';
import { detachFromDeleted, recordUsedNames } from './core/names.ts';
import { needsOwnHost } from './core/own-hosts.ts';
import { ownershipGuard } from './core/ownership-guard.ts';
import { needsOfDocument, needsOfStack } from './core/stack-needs.ts';
import { pendingInvitations } from './core/team-invitations.ts';
import { planTransfer } from './core/transfer-stack.ts';
import { checkAdoption, checkContainerStart, checkHostIsVacant } from './host-checks.ts';
import { NameOwnership } from './name-ownership.ts';
import {
  approvalRecords,
  grantRecords,
  hostRequestRecords,
  TEAMS_STEWARD_KEY,
  teamInvitationRecords,
  usedNameRecords,
} from './records.ts';
import { clusterHostRoutes } from './routes/cluster-hosts.ts';
import { grantRoutes } from './routes/grants.ts';
import { ownerRoutes } from './routes/owners.ts';
import { teamInvitationRoutes } from './routes/team-invitations.ts';
import { teamRoutes } from './routes/teams.ts';

export const teamsModule = {
  records: [grantRecords, approvalRecords, hostRequestRecords, teamInvitationRecords, usedNameRecords],
  commands: teamCommands,
  commandGuards: [ownershipGuard, isolationGuard],
  routes: [teamRoutes, teamInvitationRoutes, grantRoutes, ownerRoutes, clusterHostRoutes],
  adds: {
    acquireName: commandPreparation,
    hostIsVacant: commandCheck('cluster.add-host', 'cluster.remove-host'),
    recordUsedNames: extraWrites,
    detachNames: extraWrites,
    endApprovals: extraWrites,
    containerMayStart: commandPreparation,
    canAcquire,
    containerConfinement,
    ownHostRule,
    stackNeeds,
    mayBuildUnconfined,
  },
};

/** Lets the record of a new team arrive before its resources count as orphans. */
const ORPHAN_DELAY_MS = 5_000;

type TeamsModuleDeps = CatalogServices &
  Pick<OperationsServices, 'runningOperations'> &
  AccessServices &
  EventsServices &
  HostsServices & { readonly commandTable: CommandTable; readonly clock: Clock };

/** Creates the services that give names to teams and hosts to private clusters. */
export function createTeamsModule(deps: TeamsModuleDeps) {
  const { catalog, runner, view, commandTable, clock } = deps;
  const records = catalogViewOf(catalog);
  const ownership = new NameOwnership(records, runner);
  // After a partition, the first owner of a name must win. The catalog would keep the newer one.
  deps.controllers.define({
    name: 'name-owners',
    watches: [
      watchRecords(catalog, [ownerRecords], (key) => [key]),
      watchRecords(catalog, [usedNameRecords], (key) => [key.replace(usedNameRecords.name, ownerRecords.name)]),
    ],
    keys: () => catalog.keys(ownerRecords.prefix()),
    stewardKey: () => TEAMS_STEWARD_KEY,
    requires: ['synced'],
    debounceMs: 100,
    reconcile: (key) =>
      deps.steward.change(TEAMS_STEWARD_KEY, () => {
        const ownership = ownerRecords.owns(key) ? records.get(key) : undefined;
        const writes = ownership === undefined ? [] : settleOwnership(records, ownership);
        if (ownership?.kind !== 'stack' || writes.length === 0) return writes;
        const { name: stack } = ownership;
        const disconnected = disconnectRepositories(records, stack);
        const event = {
          kind: 'git.disconnected',
          stack,
          message: msg('transfers.event-disconnected', { stack }),
        } as const;
        return disconnected.length === 0 ? writes : [...writes, ...disconnected, deps.events.writeOf(event)];
      }),
  });
  const ownedRecords = teamResourceKinds.map((kind) => resourceRecords(kind));
  deps.controllers.define({
    name: 'team-resources',
    watches: [watchRecords(catalog, [teamRecords, ...ownedRecords])],
    stewardKey: () => TEAMS_STEWARD_KEY,
    requires: ['synced'],
    debounceMs: ORPHAN_DELAY_MS,
    reconcile: () =>
      deps.steward.changeRows(TEAMS_STEWARD_KEY, () =>
        ownedRecords
          .flatMap((kind) => records.listReadable(kind.prefix()))
          .flatMap(({ key, value }) => (isOrphanItem(records, value) ? { key, value: undefined } : [])),
      ),
  });
  const api: TeamsApi = {
    hasStack: (name) => readStack(records, name) !== undefined,
    planTransfer: (transfer, actor) => planTransfer(records, transfer, { actor, nowMs: clock.nowMs() }),
    teams: (isSelected) => listTeams(records, isSelected),
    teamInvitations: (team) => pendingInvitations(records, clock.nowMs(), team),
    grantUses: (revoked) =>
      grantUses(records, revoked, {
        containersOf: ({ stack, name }) => deps.hostsApi.containers({ stack, app: name }),
        operations: deps.runningOperations.list(isSequential),
      }),
  };
  const adds: Implementations<typeof teamsModule.adds> = {
    acquireName: async (command, context) => {
      const { action, resource } = commandTable.definitionOf(command);
      const named = acquiredBy(action, resource(command));
      if (named !== undefined) await ownership.acquire(named.kind, named.name, context);
      if (command.kind === 'volume.create' && context.actor.role !== 'admin') checkAdoption({ records, view }, command);
    },
    hostIsVacant: (command) => checkHostIsVacant({ records, view }, command),
    recordUsedNames: (writes) => recordUsedNames(records, writes, clock.nowMs()),
    detachNames: (writes) => detachFromDeleted(records, writes),
    endApprovals: (writes) => endDeletedApprovals(records, writes),
    containerMayStart: (command, { actor }) => checkContainerStart({ ...deps, records }, command, actor),
    canAcquire: (actor, action, resource) => {
      const named = acquiredBy(action, resource);
      return named !== undefined && ownership.teamFor(actor, named) !== undefined;
    },
    containerConfinement: (container) => confinementOf(records, container),
    ownHostRule: (replica) => needsOwnHost(records, replica),
    stackNeeds: {
      ofDocument: needsOfDocument,
      ofStack: needsOfStack,
      unapproved(drafted, actor) {
        const assumed = assumedApprovals({ before: records, after: drafted }, actor);
        return { warnings: assumed.map(warningOf), question: askForApproval(assumed) };
      },
    },
    mayBuildUnconfined: (catalogView, team, cluster) =>
      grantedClusters(catalogView, team, 'unconfined-builds').includes(cluster),
  };
  return {
    services: { ownership },
    api,
    adds,
  };
}
