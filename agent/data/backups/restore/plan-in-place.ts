import { notice, noticeOf } from '../../../../protocol/compose/notices.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { RestorePlan, RestoreRequest } from '../../../../protocol/schemas/data/backups/restore.ts';
import type { RestoreTarget } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import type { CatalogView, Refused } from '../../../foundation/catalog/core/verdict.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { databaseOf, isAdopted } from '../../../stacks/deploys/core/database-parts.ts';
import { Draft } from '../../../stacks/deploys/core/draft.ts';
import { inventoryOf, union } from '../../../stacks/deploys/core/inventory.ts';
import type { Recreation } from '../../../stacks/deploys/core/plan-apps.ts';
import { asPinnedApp, draftApp } from '../../../stacks/deploys/core/plan-apps.ts';
import { currentSecret } from '../../../stacks/deploys/core/plan-objects.ts';
import { actingFor } from '../../../stacks/deploys/core/stack-actor.ts';
import { fullNameOf } from '../../../stacks/deploys/core/stack-data.ts';
import { runningOperationOf } from '../../../stacks/deploys/core/stacks.ts';
import { stackNeeds } from '../../../stacks/deploys/extension-points.ts';
import { checkApproved, isError } from '../../../stacks/deploys/plan/check-plan.ts';
import { describeApp } from '../../../stacks/deploys/present.ts';
import { copiesOf, currentCopy, volumeWrite } from '../../../storage/volumes/core/copies.ts';
import { changeCopies } from '../../../storage/volumes/core/copy-writes.ts';
import { haDatabaseOn, primaryVolumeOf, readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { problemOfCopy } from '../../../storage/volumes/core/locations.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import type { PlanContext } from '../../../workloads/apps/api.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { deployStateOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { isInBin } from '../../../workloads/apps/core/stopped-stacks.ts';
import { localContext, planDecisions } from '../../../workloads/apps/local-decisions.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { liveSecrets } from '../../../workloads/secrets/core/usage.ts';
import { passwordUsersOf } from '../../databases/passwords/core/rotation.ts';
import { withPinnedImage } from '../../databases/with-pinned-image.ts';
import { plannedHostOf } from '../../forks/core/copy-volumes.ts';
import { cronSettingsOf } from '../../forks/core/cron-settings.ts';
import { scheduleCommandsOf } from '../schedules/core/schedules.ts';
import type { RestoreChanges } from './core/changes.ts';
import { activationWrites, databasesInTheWay, switchWrites } from './core/changes.ts';
import {
  newerSeedDeletionsOf,
  savedLinksOf,
  savedNetworksOf,
  savedRoutesOf,
  savedVolumesOf,
} from './core/saved-objects.ts';
import type { SavedStack } from './core/saved-stack.ts';
import { imageCommandsOf } from './core/saved-stack.ts';
import { volumeOfTarget } from './core/start-restore.ts';
import { distinctApps, draftCopyOf, includesApp, isMisplaced, targetFor, usersOf } from './core/targets.ts';
import type { RestoreDeps } from './deps.ts';
import { placeTargets } from './place-targets.ts';
import type { PlannedDatabase } from './plan-databases.ts';
import { changedSecret, planDatabase, replicaDeletionsOf, reportShared } from './plan-databases.ts';
import type { SavedApps } from './plan-definition.ts';
import { keptVariablesOf, planSource, reviewOf, savedAppsOf } from './plan-definition.ts';
import {
  reportData,
  reportDefinition,
  reportLostTargets,
  reportOpenedRoutes,
  reportOtherDeploy,
} from './report-in-place.ts';
import { encodeRestore } from './stored-changes.ts';

/** Plans a restore on a draft of the catalog. The stack may run, be in the bin, or be gone. */
export class InPlacePlanner {
  readonly #deps: RestoreDeps;
  readonly #saved: SavedStack;
  readonly #request: RestoreRequest;
  readonly #context: PlanContext;
  readonly #stack: string;
  readonly #draft: Draft;
  /** Absent if only data is restored. */
  readonly #definition: SavedApps | undefined;
  #databases: readonly PlannedDatabase[];

  /** @throws ShoalError in-progress, conflict */
  constructor(deps: RestoreDeps, saved: SavedStack, given: RestoreRequest, sender: PlanContext) {
    const { records } = deps;
    const { backup, records: old } = saved;
    const stack = given.into?.stack ?? backup.stack;
    const id = runningOperationOf(records, stack)?.id;
    if (id !== undefined) throw new ShoalError('in-progress', msg('stacks.in-progress', { stack, id }));
    const isOfData = (backup.cause === 'restore' || backup.cause === 'base') && backup.only !== undefined;
    const request = {
      ...given,
      isDataOnly: Boolean(given.isDataOnly || given.only?.length || given.into || isOfData || !old),
    };
    const actor = actingFor(records, stack, sender.actor);
    this.#deps = deps;
    this.#saved = saved;
    this.#request = request;
    this.#context = { ...sender, actor };
    this.#stack = stack;
    this.#draft = new Draft(records, (command, ...args) => {
      deps.runner.authorize(command, actor);
      return planDecisions(deps, actor)(command, ...args);
    });
    this.#definition = old && !request.isDataOnly ? savedAppsOf(deps, old, stack) : undefined;
    this.#databases = saved.volumes.flatMap((stored) => planDatabase(deps, this.#draft, saved, stored, request));
  }

  async plan(): Promise<PlannedRestore> {
    const deps = this.#deps;
    const saved = this.#saved;
    const draft = this.#draft;
    const stack = this.#stack;
    const definition = this.#definition;
    const { records, platform } = deps;
    const { into, host, healthyDeadlineMs } = this.#request;
    this.#databases = await Promise.all(this.#databases.map((each) => withPinnedImage(platform, each, this.#context)));
    const wanted = saved.volumes.map((stored) => targetFor(records, stored, into));
    const placed = await placeTargets(deps, wanted, host, this.#context.signal);
    // The plan of the apps chooses the host of a volume that no app mounts now.
    const isFree = (target: RestoreTarget) =>
      !host && usersOf(records, [target]).length === 0 && !this.#isAvailable(target);
    const fixed = placed.filter((target) => !isFree(target));
    const { changes, companions, deployed } = this.#draftChanges(placed, fixed);
    const options = { companions, ...(healthyDeadlineMs && { healthyDeadlineMs }) };
    const planOn = (view: CatalogView) =>
      definition && planSource({ ...deps, records: view }, saved, definition, options, this.#context);
    const first = await planOn(draft.view);
    const moved = first && !host ? this.#freeMisplaced(fixed, first.draft.view, changes) : [];
    const source = moved.length > 0 ? await planOn(draft.view) : first;
    // Users want to see what changes for the apps that run now.
    const shown = deployed.length > 0 ? await planOn(overlay(draft.view, deployed)) : source;
    const volumes = placed.map((target) =>
      source && (isFree(target) || moved.includes(target))
        ? { ...target, hostId: plannedHostOf(source.draft.view, stack, source.hosts, target) ?? target.hostId }
        : target,
    );
    const after = source?.draft ?? draft.fork();
    const settings = this.#settings().filter((command) => after.apply(command));
    const apps = this.#stoppedApps(volumes, changes);
    const undo = this.#undo(volumes, apps);
    for (const database of this.#databases) reportShared(draft, stack, database, this.#request);
    for (const database of databasesInTheWay(records, volumes, changes))
      draft.report('error', msg('restores.database-in-the-way', { database: `${database.stack}/${database.name}` }));
    reportData(deps, draft, stack, volumes, this.#request);
    if (definition && saved.records) reportDefinition(draft, stack, saved.records, definition, changes);
    else if (!into) reportOtherDeploy(draft, saved.backup);
    if (definition) reportOpenedRoutes(draft, stack, definition, after.view);
    if (saved.records && !into) reportLostTargets(draft, stack, saved.records, after.view);
    if (volumes.length === 0 && !definition?.running && !definition?.others.length)
      draft.report('error', msg('restores.no-data', { stack }));
    const databases = distinctApps(this.#databases.map(({ record }) => record));
    const inPlace = {
      apps,
      replacedApps: [...changes.undeployed],
      databases,
      ...withoutUndefined({ undo, healthyDeadlineMs }),
    };
    const command = { kind: 'backup.restore', stack, backup: saved.backup.id, volumes, inPlace } as const;
    const { actor } = this.#context;
    deps.runner.authorize(command, actor);
    const verdict = planDecisions(deps, actor)(command, records);
    // The command itself gains the apps that it only restarts.
    const result = after.fork();
    if (verdict.ok) result.write(verdict.writes);
    const { warnings } = deps.extensions.one(stackNeeds).unapproved(result.view, actor);
    const review = shown && reviewOf(shown);
    const created = companions.flatMap(({ app, change }) => (app.stack === stack ? { name: app.name, change } : []));
    return {
      plan: {
        apps: [...created, ...(shown?.apps ?? [])].flatMap(({ name, change }) => {
          const app = describeApp(deps, change === 'remove' ? records : after.view, stack, name);
          return app ? { ...app, change } : [];
        }),
        seeds: [],
        ...review,
        notices: [
          ...draft.notices,
          ...after.notices.filter(isError),
          ...(review?.notices ?? []),
          ...warnings.map((each) => notice('warning', each)),
        ],
        volumes: volumes.map((target) => this.#describe(target)),
        stoppedApps: apps.map(({ name }) => name),
      },
      ...(!verdict.ok && { refused: verdict }),
      command: async () => {
        checkApproved(deps, result, actor);
        const all = { ...changes, settings, ...(source?.command && { source: source.command() }) };
        return { ...command, content: encodeRestore(deps, all) };
      },
    };
  }

  /** Lets the plan choose another host for each target that the restored apps could not mount, unless an app that stays mounts it. */
  #freeMisplaced(targets: readonly RestoreTarget[], restored: CatalogView, { undeployed }: RestoreChanges) {
    const { records, platform } = this.#deps;
    const hosts = platform.hosts();
    const misplaced = targets
      .filter((target) => isMisplaced(restored, target, hosts))
      .filter((target) => usersOf(records, [target]).every((app) => includesApp(undeployed, app)));
    this.#draft.write(
      misplaced.flatMap((target) =>
        changeCopies(this.#draft.view, { do: 'release', copy: draftCopyOf(records, target) }),
      ),
    );
    return misplaced;
  }

  #isAvailable({ stack, volume }: RestoreTarget): boolean {
    const database = haDatabaseOn(this.#deps.records, stack, volume);
    const copy = currentCopy(this.#deps.records, stack, database ? primaryVolumeOf(database) : volume);
    return copy !== undefined && problemOfCopy(copy, this.#deps.volumeHost.stateOf) === undefined;
  }

  #isHostDown(stack: string, volume: string): boolean {
    const copy = currentCopy(this.#deps.records, stack, volume);
    return copy !== undefined && this.#deps.volumeHost.stateOf(copy.hostId) === 'down';
  }

  #describe({ stack, volume, data }: RestoreTarget): RestorePlan['volumes'][number] {
    const database = this.#databases.find(({ record }) => record.stack === stack && record.volume === volume)?.record
      .name;
    const isReplaced = currentCopy(this.#deps.records, stack, volume) !== undefined;
    return {
      stack,
      name: volume,
      sizeBytes: data.sizeBytes,
      isReplaced,
      ...(database && { database }),
      ...(data.replay && { recoveredTo: data.replay.at }),
    };
  }

  /** Drafts the switch, and all that comes before the deploy of the source. */
  #draftChanges(targets: readonly RestoreTarget[], placed: readonly RestoreTarget[]) {
    const deps = this.#deps;
    const draft = this.#draft;
    const stack = this.#stack;
    const definition = this.#definition;
    const { records } = deps;
    const { records: old } = this.#saved;
    const context = localContext(deps, this.#context.actor);
    const apply = (commands: readonly Command[]) => commands.filter((command) => draft.apply(command));
    for (const each of new Set([stack, ...targets.map((target) => target.stack)]))
      if (readStack(records, each) === undefined) draft.apply({ kind: 'stack.put', stack: each });
    const servers = this.#databases.flatMap(({ server }) => server ?? []);
    const { running, document, others = [] } = definition ?? {};
    const declared = document?.apps.map(({ name }) => name) ?? [];
    const ofSource = running
      ? union(
          declared.filter((name) => !isAdopted(records, stack, name)),
          inventoryOf(records, stack).apps.filter((name) => !document?.inactive?.includes(name)),
        )
      : [];
    const apps = others.filter(({ app }, index) => !declared.includes(app) && others[index - 1]?.app !== app);
    const current = [...servers, ...apps, ...ofSource.map((app) => ({ stack, app }))]
      .flatMap(({ stack, app }) => readApp(records, stack, app) ?? [])
      .filter(({ mode }) => mode !== 'job');
    const switched = {
      databases: this.#databases.map(({ server: _, ...database }) => database),
      undeployed: distinctApps(current),
    };
    draft.write([
      ...switchWrites(draft.view, stack, switched, context),
      ...targets
        .map((target) => volumeOfTarget(records, target, timestamp(context)))
        // The host that an earlier deploy has planned may not suit the restored apps.
        .map(({ plannedHostId: _, ...volume }) => volumeWrite(volume)),
      ...targets
        .flatMap(({ stack, volume }) => copiesOf(records, stack, volume))
        .flatMap((copy) => changeCopies(records, { do: 'release', copy })),
      ...placed.flatMap((target) => activationWrites(records, draftCopyOf(records, target), target, switched)),
    ]);
    const images = apply(definition || servers.length > 0 ? imageCommandsOf(records, this.#saved) : []);
    const deletions = this.#databases.flatMap((database) => replicaDeletionsOf(records, database));
    const objects = apply([...deletions, ...this.#objects(targets, [...servers, ...others])]);
    const companions = [...servers, ...apps].flatMap(
      (deploy) => draftApp(draft, deploy.stack, asPinnedApp(deploy)) ?? [],
    );
    const links = apply(old && definition ? savedLinksOf(old, draft.view, stack) : []);
    const basedOn = deployStateOf(records, stack)?.operationId;
    const deployed = current
      .filter((app) => app.stack === stack && ofSource.includes(app.name))
      .map((value) => ({ key: appRecords.key(stack, value.name), value }));
    return {
      changes: { ...switched, basedOn, images, objects, servers, links, apps, settings: [] },
      companions,
      deployed,
    };
  }

  /** Returns the commands for the secrets, variables, networks and volumes that the restored apps need. */
  #objects(targets: readonly RestoreTarget[], deploys: readonly Recreation[]): Command[] {
    const deps = this.#deps;
    const draft = this.#draft;
    const stack = this.#stack;
    const definition = this.#definition;
    const { records: old, backup } = this.#saved;
    if (old === undefined || this.#request.into) return [];
    const isOfDatabase = (name: string) => [old, deps.records].some((view) => databaseOf(view, stack, 'secret', name));
    const own = definition ? liveSecrets(old, stack).filter(({ name }) => !isOfDatabase(name)) : [];
    // A secret of another stack keeps its value, because other apps may use it.
    const lost = deploys
      .flatMap(({ stack, spec }) =>
        fromAllContainers(spec, ({ secrets }) => secrets).map(({ name }) => ({ stack, name })),
      )
      .filter(({ stack, name }) => currentSecret(draft.view, stack, name) === undefined);
    const secrets = distinctApps([...own, ...lost]).flatMap((each) => {
      const encrypted = changedSecret(deps, old, each);
      return encrypted ? ({ kind: 'secret.set', stack: each.stack, secret: each.name, encrypted } as const) : [];
    });
    const replaced = secrets.flatMap(({ stack, secret }) => (currentSecret(draft.view, stack, secret) ? secret : []));
    draft.notices.push(...noticeOf('warning', replaced, (names) => msg('restores.secrets', { names })));
    const isWanted = (each: VolumeRecord) =>
      targets.some(({ stack, volume }) => stack === each.stack && volume === each.name) ||
      (definition && each.stack === stack && !databaseOf(old, stack, 'volume', each.name));
    const volumes = old
      .list(volumeRecords.prefix())
      .map(({ value }) => value)
      .filter(isWanted);
    // The commands in an uploaded file are untrusted.
    const trusted = backup.cause === 'upload' ? volumes.map(({ backupCommand: _, ...volume }) => volume) : volumes;
    const specs = deploys.map(({ spec }) => spec);
    return [
      ...secrets,
      ...(definition ? keptVariablesOf(deps, draft, old, stack) : []),
      ...savedNetworksOf(old.saved, draft.view, specs),
      ...savedVolumesOf(draft, trusted),
      ...newerSeedDeletionsOf(draft.view, targets, backup.takenAt),
    ];
  }

  /** Returns the commands that need the apps: their deployments in further clusters, their routes, and the schedules. */
  #settings(): Command[] {
    const { records } = this.#deps;
    const { records: old, backup } = this.#saved;
    const stack = this.#stack;
    if (old === undefined || this.#definition === undefined) return [];
    const { document, others } = this.#definition;
    const declared = document.apps.map(({ name }) => name);
    const servers = this.#databases.flatMap(({ server }) => (server?.stack === stack ? server : []));
    const byHand = union([...others, ...servers].map(({ app }) => app)).filter((name) => !declared.includes(name));
    return [
      ...others.filter(({ app }, index) => declared.includes(app) || others[index - 1]?.app === app),
      ...byHand.flatMap((app) => savedRoutesOf(old, records, stack, app)),
      ...cronSettingsOf(old, stack, stack, [...declared, ...byHand]),
      ...(backup.cause === 'upload' ? [] : scheduleCommandsOf(old, records, stack, this.#context.actor)),
    ];
  }

  /** A restore of data stops only the apps that mount it, and those that get another connection string. */
  #stoppedApps(targets: readonly RestoreTarget[], { undeployed }: RestoreChanges) {
    const { records } = this.#deps;
    const stack = this.#stack;
    const all =
      this.#definition || isInBin(records, stack)
        ? records.list(appRecords.prefix(stack)).map(({ value }) => value)
        : [];
    const clients = this.#databases.flatMap(({ record, encryptedPassword }) =>
      encryptedPassword || record.databaseName !== readDatabase(records, record.stack, record.name)?.databaseName
        ? passwordUsersOf(records, record)
        : [],
    );
    // A job would not start again, and a skipped database may serve others.
    const restarted = [...all, ...clients].filter(
      (app) => app.mode !== 'job' && !readDatabase(records, app.stack, app.name),
    );
    return distinctApps([...usersOf(records, targets), ...undeployed, ...restarted]);
  }

  /** Decides what is backed up first, and reports what is not. */
  #undo(targets: readonly RestoreTarget[], apps: readonly unknown[]) {
    const { skipBackup, allowShared } = this.#request;
    const replaced = targets.filter((target) => this.#describe(target).isReplaced);
    const kept = skipBackup ? [] : replaced.filter((target) => this.#isAvailable(target));
    const lost = replaced.filter((target) => !kept.includes(target)).map(fullNameOf);
    this.#draft.notices.push(...noticeOf('warning', lost, (names) => msg('restores.no-undo', { names })));
    const absent = replaced.filter(({ stack, volume }) => this.#isHostDown(stack, volume)).map(fullNameOf);
    this.#draft.notices.push(...noticeOf('note', absent, (names) => msg('restores.second-history', { names })));
    if (skipBackup || (kept.length === 0 && !(this.#definition && apps.length > 0))) return undefined;
    const volumes = kept.map(({ stack, volume: name }) => ({ stack, name }));
    return { volumes, isDataOnly: this.#definition === undefined, flags: allowShared ? ' --allow-shared' : '' };
  }
}

/** A plan, and the means to carry it out if it has no errors. */
export interface PlannedRestore {
  readonly plan: Omit<RestorePlan, 'backup' | 'takenAt'>;
  /** Why the steward would refuse the command now. */
  readonly refused?: Refused;
  command(): Promise<Command>;
}
