import { fromAllContainers } from '../../../../protocol/extra-containers.ts';
import { fromDetail, msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import type { StackBackupRequest } from '../../../../protocol/schemas/data/stack-backup.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { withoutUndefined } from '../../../../protocol/setting-reader.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import { Draft } from '../../../stacks/deploys/core/draft.ts';
import { inventoryOf } from '../../../stacks/deploys/core/inventory.ts';
import { draftApp, recreation } from '../../../stacks/deploys/core/plan-apps.ts';
import { currentSecret } from '../../../stacks/deploys/core/plan-objects.ts';
import { withPins } from '../../../stacks/deploys/core/plan-stack.ts';
import { restorationOf } from '../../../stacks/deploys/core/route-changes.ts';
import { actingFor } from '../../../stacks/deploys/core/stack-actor.ts';
import { deployStateWrite } from '../../../stacks/deploys/core/stacks.ts';
import { gitStackRecords } from '../../../stacks/deploys/git-records.ts';
import { keyedHash } from '../../../stacks/deploys/resolve-document.ts';
import { readAppFile, readRunningStack } from '../../../stacks/deploys/running-stack.ts';
import { fullNameOf, linkedDatabasesOf } from '../../../stacks/deploys/snapshots/core/stack-data.ts';
import { summaryOf } from '../../../stacks/deploys/source/stored-source.ts';
import { isError, StackPlanner } from '../../../stacks/deploys/stack-planner.ts';
import { encodeChanges } from '../../../stacks/deploys/stored-changes.ts';
import { existingStack } from '../../../stacks/deploys/stored-revisions.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { routeRecords } from '../../../traffic/ingress/records.ts';
import { linksOf } from '../../../traffic/network/core/database-links.ts';
import type { PlanContext } from '../../../workloads/apps/api.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { deployStateOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { localContext, predictVerdict } from '../../../workloads/apps/local-decisions.ts';
import { fullNameOf as databaseNameOf } from '../../databases/core/databases.ts';
import { withData } from '../../databases/core/specs.ts';
import { placeVolumes, volumesToCopy } from '../../forks/core/copy-volumes.ts';
import { cronSettingsOf } from '../../forks/core/cron-settings.ts';
import { drillScheduleRecords } from '../drills/records.ts';
import type { SavedStack } from './core/saved-stack.ts';
import { planVolumeSettings } from './core/volume-settings.ts';
import type { StackBackupsDeps } from './deps.ts';
import { isUnchanged, planData } from './plan-data.ts';

const secretsOf = (spec: VersionSpec): string[] =>
  fromAllContainers(spec, ({ secrets }) => secrets).map(({ name }) => name);

/** Drafts what must exist before the apps of a removed stack, unless it still does. */
class Foundation {
  readonly draft: Draft;
  /** The commands that run before the data is restored. */
  readonly objects: Command[] = [];
  readonly #deps: StackBackupsDeps;
  readonly #old: SavedStack['records'];

  constructor(deps: StackBackupsDeps, { records }: SavedStack, { actor }: PlanContext) {
    this.#deps = deps;
    this.#old = records;
    this.draft = new Draft(deps.records, (command, view) => {
      deps.runner.authorize(command, actor);
      return predictVerdict(deps, command, view, localContext(deps, actor));
    });
  }

  add(command: Command): void {
    if (this.draft.apply(command)) this.objects.push(command);
  }

  addStack(stack: string): void {
    if (readStack(this.draft.view, stack) === undefined) this.add({ kind: 'stack.put', stack });
  }

  /** A secret that exists keeps its value unless it is the stack's own, because other apps may use it. */
  addSecrets(stack: string, used: readonly string[], own: readonly string[] = []): void {
    const names: string[] = [];
    for (const secret of new Set([...used, ...own])) {
      const encrypted = currentSecret(this.#old, stack, secret);
      if (encrypted === undefined || isUnchanged(this.#deps, [this.#old, this.draft.view], stack, secret)) continue;
      if (own.includes(secret) || currentSecret(this.draft.view, stack, secret) === undefined)
        this.add({ kind: 'secret.set', stack, secret, encrypted });
      else names.push(`${stack}/${secret}`);
    }
    if (names.length > 0) this.draft.report('warning', msg('stack-backups.secrets-kept', { names }));
  }

  /** Creates a database again, and returns its server. Returns nothing if it still runs. */
  addDatabase(saved: DatabaseRecord) {
    const { stack, name, engine } = saved;
    const [draft, records] = [this.draft, this.#old];
    if (readApp(draft.view, stack, name) !== undefined) return [];
    const [deploy] = recreation(records, stack, name, (app, sha256) => readAppFile({ records }, stack, app, sha256));
    const encryptedPassword = currentSecret(records, stack, saved.passwordSecret);
    if (deploy?.kind !== 'app.deploy' || deploy.spec === undefined || encryptedPassword === undefined) {
      draft.report('error', msg('links.database-removed', { database: databaseNameOf(saved) }));
      return [];
    }
    this.addStack(stack);
    this.add({ kind: 'database.create', stack, database: name, engine, image: deploy.spec.image, encryptedPassword });
    this.addSecrets(stack, secretsOf(deploy.spec));
    const created = readDatabase(draft.view, stack, name);
    if (created === undefined) return [];
    const { cluster, resolvedImage, platforms, extraImages } = deploy;
    const images = withoutUndefined({ resolvedImage, platforms, extraImages });
    const drafted = draftApp(draft, stack, { name, spec: withData(deploy.spec, saved, created), images, cluster });
    return drafted ? { drafted, volume: fullNameOf(created) } : [];
  }
}

/** Returns the saved document, and its apps as they ran: with their overrides, their routes and the hosts of their paths. */
function definitionOf(deps: StackBackupsDeps, { stack, records }: SavedStack) {
  const running = readRunningStack({ ...deps, records }, stack);
  const apps = running.document.apps.map(({ canary: _, traffic: __, ...app }) => app);
  const overridden = apps.map((app) => {
    const { ports: _, ...merged } = running.withImages(running.withOverrides(app));
    const routes = records.list(routeRecords.prefix(stack, app.name)).map(({ value }) => {
      const { kind: _kind, stack: _stack, app: _app, ...route } = restorationOf(value);
      return route;
    });
    return withPins({ ...merged, routes }, inventoryOf(records, stack).pins);
  });
  // The data has the files of mounted directories.
  const volumes = (running.document.volumes ?? []).map(({ seed: _, source, ...volume }) => ({
    ...volume,
    ...(source && { source: { path: source.path } }),
  }));
  const document = { ...running.document, volumes, apps: apps.map(running.withImages) };
  return { source: running.source, inheritedNeeds: running.acceptedNeeds, document, overridden };
}

/** Plans a removed stack as a first deploy that, like that of a fork, fills all volumes before it starts anything. */
export async function planRemoved(
  deps: StackBackupsDeps,
  saved: SavedStack,
  request: StackBackupRequest,
  sender: PlanContext,
) {
  const { stack, records: old } = saved;
  const { skipDatabases = [], healthyDeadlineMs } = request;
  const [basedOn, record] = [
    deployStateOf(deps.records, stack)?.operationId,
    existingStack({ ...deps, records: old }, stack),
  ];
  const context = { ...sender, actor: actingFor(deps.records, stack, sender.actor) };
  const { source, inheritedNeeds, document, overridden } = definitionOf(deps, saved);
  const base = new Foundation(deps, saved, context);
  base.addStack(stack);
  for (const command of saved.images) base.add(command);
  const databases = linkedDatabasesOf(old, stack)
    .filter((database) => !skipDatabases.includes(databaseNameOf(database)))
    .flatMap((database) => base.addDatabase(database));
  base.addSecrets(
    stack,
    overridden.flatMap(({ spec }) => secretsOf(spec)),
    record.inventory.secrets,
  );
  const links = linksOf(old, stack)
    .filter(({ app }) => app === undefined || record.inventory.apps.includes(app))
    .filter(({ database }) => readApp(base.draft.view, database.stack, database.name))
    .map(({ app, env, database }): Command => ({ kind: 'database.link', stack, ...(app && { app }), env, database }))
    .filter((command) => base.draft.apply(command));
  const data = planData(
    deps,
    overlay(base.draft.view, [deployStateWrite(base.draft.view, stack, { ...record, isIncomplete: false })]),
    saved,
    request,
  );
  const volumeSettings = planVolumeSettings(base.draft.view, saved, data.targets);
  for (const command of volumeSettings.before) base.add(command);
  base.draft.write(
    saved.volumes.flatMap(({ volume: value, database }) =>
      database ? [] : { key: volumeRecords.key(stack, value.name), value },
    ),
  );
  const companions = databases.map(({ drafted }) => drafted);
  // The apps have run on this data, so no release command runs. After a failure, the restored data stays.
  const options = {
    isRollback: true,
    rollback: false,
    overridden,
    companions,
    ...(healthyDeadlineMs && { healthyDeadlineMs }),
  };
  const planner = new StackPlanner({ ...deps, records: base.draft.view });
  const { draft, changes, steps, inventory, hosts } = await planner.draft(
    { stack, options, source, inheritedNeeds },
    document,
    context,
  );
  const notices = [...base.draft.notices, ...draft.notices];

  async function command(): Promise<Command> {
    const copied = { source: stack, stack, apps: overridden, databases: new Map(), dataOf: undefined };
    const planned = new Map([
      ...placeVolumes(volumesToCopy(old, copied).volumes, hosts).map(({ from, hostId }) => [from, hostId] as const),
      ...databases.map(({ volume, drafted: { app } }) => {
        const host = hosts.get(app.stack === stack ? app.name : databaseNameOf(app));
        return [volume, host?.id] as const;
      }),
    ]);
    const others = data.targets.filter((target) => planned.get(fullNameOf(target)) === undefined);
    const placed = await deps.stackRestores.place(others, context.signal);
    const volumes = data.targets.map((target) => {
      const { source, sizeBytes, ...volume } = placed[others.indexOf(target)] ?? target;
      const from = fullNameOf(volume);
      return { ...volume, hostId: planned.get(from) ?? volume.hostId, from, data: { source, sizeBytes } };
    });
    const { updatedAt: _, ...drills } = old.get(drillScheduleRecords.key(stack)) ?? {};
    const fork = {
      ...(healthyDeadlineMs && { healthyDeadlineMs }),
      objects: base.objects,
      volumes,
      databases: [
        ...companions.map(({ deploy, definition }): Command => ({ ...deploy, spec: definition.spec })),
        ...links,
      ],
      settings: [
        ...cronSettingsOf(old, stack, stack, inventory.apps),
        ...volumeSettings.after,
        ...('schedule' in drills ? [{ kind: 'drill.schedule', ...drills } as const] : []),
      ],
    };
    // A secret that a user had set by hand must not get the value of the files again.
    const setup = changes.setup.filter((each) => each.kind !== 'secret.set' || !currentSecret(old, stack, each.secret));
    const summary = summaryOf(deps, source, undefined);
    return {
      kind: 'stack.restore',
      stack,
      digest: keyedHash(deps, [stack, saved.backup.id, request]),
      content: encodeChanges(deps, stack, { ...changes, setup, source, fork }),
      apps: steps,
      // What a user had added by hand is not the stack's to delete.
      inventory: { ...inventory, routes: record.inventory.routes, pins: record.inventory.pins },
      ...(basedOn && { basedOn }),
      ...(summary && { source: summary }),
    };
  }

  return {
    volumes: data.targets,
    errors: [
      ...notices.filter(isError).map(fromDetail),
      ...data.errors.filter(({ code }) => code !== 'stack-snapshots.nothing-left'),
    ],
    notices: [
      ...data.notices,
      ...volumeSettings.notices,
      ...notices.filter(({ level }) => level === 'warning').map(fromDetail),
      ...(old.get(gitStackRecords.key(stack)) ? [msg('stack-backups.git-left-out')] : []),
    ],
    command,
  };
}
