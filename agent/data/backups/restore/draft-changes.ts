import { noticeOf } from '../../../../protocol/compose/notices.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Command, CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { RestoreTarget } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { databaseOf, isAdopted } from '../../../stacks/deploys/core/database-parts.ts';
import { inventoryOf, union } from '../../../stacks/deploys/core/inventory.ts';
import type { DraftedApp, Recreation } from '../../../stacks/deploys/core/plan-apps.ts';
import { asPinnedApp, draftApp } from '../../../stacks/deploys/core/plan-apps.ts';
import { currentSecret } from '../../../stacks/deploys/core/plan-objects.ts';
import { copiesOf, volumeWrite } from '../../../storage/volumes/core/copies.ts';
import { changeCopies } from '../../../storage/volumes/core/copy-writes.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { deployStateOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { localContext } from '../../../workloads/apps/local-decisions.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { liveSecrets } from '../../../workloads/secrets/core/usage.ts';
import { appSettingsOf } from '../../forks/core/app-settings.ts';
import { scheduleCommandsOf, updatePolicyCommandsOf } from '../schedules/core/schedules.ts';
import type { RestoreChanges } from './core/changes.ts';
import { activationWrites, switchWrites } from './core/changes.ts';
import {
  newerSeedDeletionsOf,
  savedLinksOf,
  savedNetworksOf,
  savedRoutesOf,
  savedVolumesOf,
} from './core/saved-objects.ts';
import { imageCommandsOf } from './core/saved-stack.ts';
import { volumeOfTarget } from './core/start-restore.ts';
import { distinctApps, draftCopyOf } from './core/targets.ts';
import type { InPlaceRestore } from './in-place-restore.ts';
import { changedSecret, replicaDeletionsOf } from './plan-databases.ts';
import type { SavedApps } from './plan-definition.ts';
import { keptVariablesOf } from './plan-definition.ts';

/*
 * Finds the commands of a restore in place, other than the deploy of the source. `old` is the catalog as the backup has saved it.
 *
 * - Each command is tried on the draft, after those that it depends on. One that is refused is left out, and becomes an error of the plan.
 * - An app that gets another definition is undeployed by the switch, so its newer code never runs on the restored data.
 * - A secret of another stack, such as that of a linked database's server, is set only if it is missing, because other apps may use it.
 * - An uploaded file is untrusted, so the backup commands, the schedule and the update settings in it are ignored.
 */

export interface DraftedChanges {
  /** It lacks the source and the settings, which are planned later. */
  readonly changes: RestoreChanges;
  /** The databases' servers and the hand-made apps. The plan of the source leaves room for them. */
  readonly companions: readonly DraftedApp[];
  /** The writes that would put the undeployed apps of the source back into the draft, as they run today. */
  readonly currentApps: readonly Write[];
}

/**
 * Drafts the switch to the restored data, and all that the deploy of the source needs.
 *
 * @param fixed the targets whose host is decided. The others get no copy in the draft, so the plan of the apps can choose their host
 */
export function draftChanges(
  restore: InPlaceRestore,
  targets: readonly RestoreTarget[],
  fixed: readonly RestoreTarget[],
): DraftedChanges {
  const { deps, stack, saved, draft, definition, databases } = restore;
  const { records } = deps;
  const apply = (commands: readonly Command[]) => commands.filter((command) => draft.apply(command));
  const servers = databases.flatMap(({ server }) => server ?? []);
  const apps = definition ? splitDeployments(definition).creations : [];

  draftMissingStacks(restore, targets);
  const ofSource = appsOfSource(restore);
  const replaced = replacedApps(records, [...servers, ...apps, ...ofSource.map((app) => ({ stack, app }))]);
  const switched = draftSwitch(restore, targets, fixed, replaced);

  const deploysAnything = definition !== undefined || servers.length > 0;
  const images = apply(deploysAnything ? imageCommandsOf(records, saved) : []);
  const objects = apply([
    ...databases.flatMap((database) => replicaDeletionsOf(records, database)),
    ...objectsOf(restore, targets, [...servers, ...(definition?.others ?? [])]),
  ]);
  const companions = [...servers, ...apps].flatMap(
    (deploy) => draftApp(draft, deploy.stack, asPinnedApp(deploy)) ?? [],
  );
  const links = apply(saved.records && definition ? savedLinksOf(saved.records, draft.view, stack) : []);

  const basedOn = deployStateOf(records, stack)?.operationId;
  return {
    changes: { ...switched, basedOn, images, objects, servers, links, apps, settings: [] },
    companions,
    currentApps: replaced
      .filter((app) => app.stack === stack && ofSource.includes(app.name))
      .map((app) => ({ key: appRecords.key(stack, app.name), value: app })),
  };
}

/** Returns the commands that can run only once the apps exist: their further deployments, their routes and settings, and the schedules. */
export function settingsOf({ deps, stack, saved, context, definition, databases }: InPlaceRestore): Command[] {
  const { records } = deps;
  const { records: old, backup } = saved;
  if (old === undefined || definition === undefined) return [];
  const declared = declaredNames(definition);
  const servers = databases.flatMap(({ server }) => (server?.stack === stack ? server : []));
  // The deploy of the source brings back the routes of its own apps.
  const byHand = union([...definition.others, ...servers].map(({ app }) => app)).filter(
    (name) => !declared.includes(name),
  );
  return [
    ...splitDeployments(definition).additions,
    ...byHand.flatMap((app) => savedRoutesOf(old, records, stack, app)),
    ...appSettingsOf({ saved: old, current: records }, stack, stack, [...declared, ...byHand]),
    ...(backup.cause === 'upload' ? [] : scheduleCommandsOf(old, records, stack, context.actor)),
    ...(backup.cause === 'upload' ? [] : updatePolicyCommandsOf(old, records, stack)),
  ];
}

const declaredNames = ({ document }: SavedApps): string[] => document.apps.map(({ name }) => name);

/**
 * Splits the deployments that the source does not make. The first one of a hand-made app creates that app. Any other adds a cluster to
 * an app that must exist by then, as when a user has deployed the source's `web` to a second cluster.
 */
function splitDeployments(definition: SavedApps): { creations: Recreation[]; additions: Recreation[] } {
  const { others } = definition;
  const declared = declaredNames(definition);
  // The deployments of one app follow each other.
  const createsApp = ({ app }: Recreation, index: number) => !declared.includes(app) && others[index - 1]?.app !== app;
  return {
    creations: others.filter(createsApp),
    additions: others.filter((deploy, index) => !createsApp(deploy, index)),
  };
}

/** A removed stack is created again. So is that of a linked database, which may be another one. */
function draftMissingStacks({ deps, stack, draft }: InPlaceRestore, targets: readonly RestoreTarget[]): void {
  for (const name of new Set([stack, ...targets.map((target) => target.stack)]))
    if (readStack(deps.records, name) === undefined) draft.apply({ kind: 'stack.put', stack: name });
}

/**
 * Lists the names of the apps that the deploy of the saved source replaces or removes: those that it declares, and those of today's
 * source. It leaves alone a service that has become a database since, and the apps that the saved source calls inactive.
 */
function appsOfSource({ deps: { records }, stack, definition }: InPlaceRestore): string[] {
  if (!definition?.running) return [];
  const { inactive = [] } = definition.document;
  return union(
    declaredNames(definition).filter((name) => !isAdopted(records, stack, name)),
    inventoryOf(records, stack).apps.filter((name) => !inactive.includes(name)),
  );
}

/** Returns those of the named apps that exist today and must be undeployed. Jobs stay deployed. */
const replacedApps = (view: CatalogView, names: readonly Pick<Recreation, 'stack' | 'app'>[]): App[] =>
  names.flatMap(({ stack, app }) => readApp(view, stack, app) ?? []).filter(({ mode }) => mode !== 'job');

/** Drafts the write with which the operation will switch: databases get their restored settings, apps are undeployed, and copies change. */
function draftSwitch(
  { deps, stack, context, draft, databases }: InPlaceRestore,
  targets: readonly RestoreTarget[],
  fixed: readonly RestoreTarget[],
  replaced: readonly App[],
): Pick<RestoreChanges, 'databases' | 'undeployed'> {
  const { records } = deps;
  const decideContext = localContext(deps, context.actor);
  const switched = {
    databases: databases.map(({ server: _, ...database }) => database),
    undeployed: distinctApps(replaced),
  };
  const ofAppsAndDatabases = switchWrites(draft.view, stack, switched, decideContext);
  const volumes = targets
    .map((target) => volumeOfTarget(records, target, timestamp(decideContext)))
    // The host that an earlier deploy has planned may not suit the restored apps.
    .map(({ plannedHostId: _, ...volume }) => volumeWrite(volume));
  const oldCopies = targets
    .flatMap((target) => copiesOf(records, target.stack, target.volume))
    .flatMap((copy) => changeCopies(records, { do: 'release', copy }));
  const newCopies = fixed.flatMap((target) =>
    activationWrites(records, draftCopyOf(records, target), target, switched),
  );
  draft.write([...ofAppsAndDatabases, ...volumes, ...oldCopies, ...newCopies]);
  return switched;
}

/** Returns the commands for the secrets, variables, networks and volumes that the restored apps need. `--into` restores none of them. */
function objectsOf(
  restore: InPlaceRestore,
  targets: readonly RestoreTarget[],
  deploys: readonly Recreation[],
): Command[] {
  const { deps, stack, request, draft, definition } = restore;
  const { records: old, backup } = restore.saved;
  if (old === undefined || request.into) return [];
  const specs = deploys.map(({ spec }) => spec);
  return [
    ...secretsOf(restore, old, deploys),
    ...(definition ? keptVariablesOf(deps, draft, old, stack) : []),
    ...savedNetworksOf(old.saved, draft.view, specs),
    ...savedVolumesOf(draft, volumesOf(restore, old, targets)),
    ...newerSeedDeletionsOf(draft.view, targets, backup.takenAt),
  ];
}

/**
 * Returns the commands that give secrets their saved values, and warns of those that have another value today. A whole restore sets all
 * secrets of the stack, except those of databases, which `planDatabase` decides. Any other secret is set only if it is missing.
 */
function secretsOf(
  { deps, stack, draft, definition }: InPlaceRestore,
  old: CatalogView,
  deploys: readonly Recreation[],
): CommandOf<'secret.set'>[] {
  const isOfDatabase = (name: string) => [old, deps.records].some((view) => databaseOf(view, stack, 'secret', name));
  const own = definition ? liveSecrets(old, stack).filter(({ name }) => !isOfDatabase(name)) : [];
  const missing = deploys
    .flatMap(secretsUsedBy)
    .filter((secret) => currentSecret(draft.view, secret.stack, secret.name) === undefined);
  const commands = distinctApps([...own, ...missing]).flatMap((secret) => {
    const encrypted = changedSecret(deps, old, secret);
    return encrypted ? ({ kind: 'secret.set', stack: secret.stack, secret: secret.name, encrypted } as const) : [];
  });
  const overwritten = commands
    .filter((command) => currentSecret(draft.view, command.stack, command.secret))
    .map(({ secret }) => secret);
  draft.notices.push(...noticeOf('warning', overwritten, (names) => msg('restores.secrets', { names })));
  return commands;
}

const secretsUsedBy = ({ stack, spec }: Recreation) =>
  fromAllContainers(spec, ({ secrets }) => secrets).map(({ name }) => ({ stack, name }));

/** Lists the saved volumes whose settings come back: the targets and, in a whole restore, the stack's other volumes that no database owns. */
function volumesOf(
  { stack, saved, definition }: InPlaceRestore,
  old: CatalogView,
  targets: readonly RestoreTarget[],
): VolumeRecord[] {
  const isTarget = (volume: VolumeRecord) =>
    targets.some((target) => target.stack === volume.stack && target.volume === volume.name);
  const isOfDefinition = (volume: VolumeRecord) =>
    definition !== undefined && volume.stack === stack && !databaseOf(old, stack, 'volume', volume.name);
  const volumes = old
    .list(volumeRecords.prefix())
    .map(({ value }) => value)
    .filter((volume) => isTarget(volume) || isOfDefinition(volume));
  return saved.backup.cause === 'upload' ? volumes.map(({ backupCommand: _, ...volume }) => volume) : volumes;
}
