import type { Message } from '../../../../protocol/messages/message.ts';
import { fromDetail, msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { Container, Host } from '../../../../protocol/schemas/foundation/host.ts';
import type { StackRequest } from '../../../../protocol/schemas/stacks/stack.ts';
import type { AppChange } from '../../../../protocol/schemas/stacks/stack-operation.ts';
import type { StackReview } from '../../../../protocol/schemas/stacks/stack-review.ts';
import type { StackInventory } from '../../../../protocol/schemas/workloads/stack.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { isCrashLooping } from '../../../../protocol/workloads/crash-loop.ts';
import { countFinished, endedOf } from '../../../../protocol/workloads/ended-replicas.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { overlaps } from '../../../../protocol/workloads/system-paths.ts';
import {
  followsRelations,
  misplacedAmong,
  type Relations,
  relationsOf,
} from '../../../storage/volumes/core/related-apps.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { awaitedPortsField, portsToAwait } from '../../../traffic/ingress/core/awaited-ports.ts';
import { liveRoutes } from '../../../traffic/ingress/core/live-routes.ts';
import { routeIdOf } from '../../../traffic/ingress/core/route-decisions.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import type { AppChanges, ChangeSet, PinnedApp, PinnedDocument } from './change-set.ts';
import { declaredDocumentOf } from './change-set.ts';
import { editableStateOf } from './concurrent-edits.ts';
import { checkDatabaseNames } from './database-parts.ts';
import { checkDependencies } from './dependencies.ts';
import type { Draft } from './draft.ts';
import type { RoutesInput } from './draft-routes.ts';
import { draftRoutes } from './draft-routes.ts';
import { firstStartOf, hasData } from './first-starts.ts';
import { inventoryOf, networksNamedAfter, union } from './inventory.ts';
import { checkLinkedDocument } from './linked-variables.ts';
import { STACK } from './overrides/baselines.ts';
import { fieldNameOf } from './overrides/fields.ts';
import type { Drifts } from './overrides/find-overrides.ts';
import { findOverrides } from './overrides/find-overrides.ts';
import { draftAppSettings, mergeApp, secretsToSet } from './overrides/merge-app.ts';
import type { CopyInput, DraftedApp, FileReader } from './plan-apps.ts';
import { draftApp, dropApp, recreation, replacedRunsOf, undoOf, withoutKeptScaling } from './plan-apps.ts';
import type { DirectoriesInput } from './plan-directories.ts';
import { draftDirectories } from './plan-directories.ts';
import type { Fleet } from './plan-hosts.ts';
import { planHosts, plannedHostsOf } from './plan-hosts.ts';
import type { PluginEncryptor } from './plan-objects.ts';
import { currentSecret, draftObjects, draftSecrets, draftVolumes } from './plan-objects.ts';
import type { ReleaseCommandsInput } from './plan-release-commands.ts';
import { draftReleaseCommands } from './plan-release-commands.ts';
import { reportStops } from './report-stops.ts';
import { reportEffects } from './review/report-effects.ts';
import type { ReviewInput } from './review/review-plan.ts';
import { reviewPlan } from './review/review-plan.ts';
import { reportDiscardedWrites, writtenFilesOf } from './written-files.ts';

export interface PlanInput
  extends Pick<StackRequest, 'prune' | 'rollback' | 'ttlMs'>,
    CopyInput,
    RoutesInput,
    DirectoriesInput,
    ReleaseCommandsInput,
    ReviewInput {
  readonly document: PinnedDocument;
  readonly fleet: Fleet;
  readonly readFile: FileReader;
  readonly encryptPlugin: PluginEncryptor;
  /** The number of the deploy that a rollback returns to. */
  readonly rollbackTo?: number | undefined;
}

export interface PlannedStack {
  readonly changes: ChangeSet;
  readonly review: Required<StackReview>;
  readonly steps: AppChange[];
  /** Everything that the stack has, or may have once the deploy has begun. */
  readonly inventory: StackInventory;
  readonly seeds: string[];
  /** The volumes that do not get the user's current files. */
  readonly outdated: ReadonlySet<string>;
  /** See `planHosts`. */
  readonly hosts: ReadonlyMap<string, Host>;
}

/** Plans the deploy of a stack. Errors and notes are reported to the draft. The result must not be used if there are errors. */
export function planStack(draft: Draft, given: PlanInput): PlannedStack {
  const written = writtenFilesOf(draft.before, given.stack, given.fleet.containers);
  const directories = draftDirectories(draft, given, written);
  const drifts = findOverrides(draft.before, given);
  const input = { ...given, document: directories.document, drifts };
  const { stack, document, readFile } = input;
  const before = inventoryOf(draft.before, stack);
  draft.notices.push(...checkDependencies(document.apps), ...checkDatabaseNames(draft.before, stack, document));
  const objects = draftObjects(draft, stack, document, input.encryptPlugin);
  // A rollback sets only missing secrets, because the value of an earlier deploy may have leaked.
  const wantedSecrets = secretsToSet(input, document, drifts.get(STACK)).filter(
    ({ name }) => input.rollbackTo === undefined || currentSecret(draft.before, stack, name) === undefined,
  );
  const secrets = draftSecrets(draft, stack, { ...document, secrets: wantedSecrets }, input.secrets);
  const { pruned, blocking } = draftOrphans(draft, input, before);
  const { apps, declared, hosts, pins } = draftApps(draft, input, before.pins, { pruned, blocking });
  const settings = apps.flatMap((each) => draftAppSettings(draft, each, drifts.get(each.app.name)));
  const volumes = draftVolumes(draft, stack, document, apps, hosts);
  const routes = draftRoutes(
    draft,
    input,
    apps.map(({ definition }) => definition),
    before.routes,
    pruned,
  );
  const releaseCommands = draftReleaseCommands(draft, input, apps, pruned);
  draft.notices.push(
    ...checkLinkedDocument(draft.before, input, { ...document, apps: apps.map(({ definition }) => definition) }),
  );
  reportDifferences(draft, apps);
  reportFailing(draft, apps, input.fleet);
  reportDiscardedWrites(draft, given, apps, written);
  const routesOf = (name: string) => routes.changed.filter(([put]) => put?.app === name);
  const merged = { document: { ...document, apps: apps.map(({ definition }) => definition) }, declared };
  const { review, baselines, restated } = reviewPlan(draft, input, {
    document: declaredDocumentOf(merged),
    drifts,
    pruned,
    pins,
    hostCount: input.fleet.hosts.length,
  });
  // Only a deploy that changes something is retained, and the next deploy must know what this source has set.
  const isUpdated = (name: string) => restated.includes(name) || routesOf(name).length > 0;
  const changes: ChangeSet = {
    ...merged,
    setup: [
      ...objects,
      ...volumes.commands,
      ...directories.commands,
      ...secrets.commands,
      ...settings.map(({ command }) => command),
      ...routes.protections,
      ...routes.deletions,
      ...blocking.map((app): Command => ({ kind: 'app.delete', stack, app })),
    ],
    apps: apps.map((each) =>
      withAwaitedPorts(draft, each.definition, {
        name: each.app.name,
        deploy: withoutKeptScaling(draft.before, each, each.deploy),
        replacedRuns: replacedRunsOf(draft.before, each),
        routes: routesOf(each.app.name),
        undo: undoOf(draft.before, each, readFile),
      }),
    ),
    ...releaseCommands.changes,
    baselines,
    rollsBack: input.rollback ?? true,
    undoFirst: [...secrets.undo, ...directories.undo, ...settings.map(({ undo }) => undo)],
    undoLast: [...blocking.flatMap((name) => recreation(draft.before, stack, name, readFile)), ...routes.undo],
    before,
    existingVolumes: draft.before.list(volumeRecords.prefix(stack)).map(({ value }) => value.name),
  };
  warnOfInterruptions(draft, input, apps);
  reportStops(draft, input, apps, blocking);
  reportEffects(draft, { ...input, apps, pruned, changes });
  const isFailing = (name: string) =>
    input.fleet.containers.some(
      (each) => each.stack === stack && each.app === name && failureOf(each, input.fleet.nowMs),
    );
  const steps = [
    ...apps.map(({ app: { name }, change, version }) => ({
      name,
      version: version.number,
      ...(isFailing(name) && { wasFailing: true }),
      change: change === 'unchanged' && isUpdated(name) ? ('update' as const) : change,
      ...(changes.releaseCommands?.some(({ app }) => app === name) && { hasReleaseCommand: true }),
    })),
    ...pruned.map((name) => ({ name, change: 'remove' as const })),
  ];
  return {
    changes: { ...changes, plannedOn: editableStateOf(draft.before, stack, changes, input.keyedHash) },
    review,
    steps,
    inventory: {
      ...withDocument(before, document, objects, networksNamedAfter(draft.before, stack)),
      ...releaseCommands.inventory,
      routes: union(before.routes, routes.ids),
      pins,
    },
    seeds: [...volumes.seeds, ...directories.seeds],
    outdated: directories.outdated,
    hosts,
  };
}

/** Warns of the unchanged apps that do not work, because a deploy succeeds without waiting for them. */
function reportFailing(draft: Draft, apps: readonly DraftedApp[], { containers, nowMs }: Fleet): void {
  const byApp = Map.groupBy(containers, ({ appUid }) => appUid);
  for (const { app, deployment, definition, change } of apps) {
    if (change !== 'unchanged' || isJob(app)) continue;
    const own = byApp.get(app.uid) ?? [];
    if (firstStartOf(draft.before, app.stack, app.name, own) !== undefined) continue;
    const [reason] = own.flatMap((container) => failureOf(container, nowMs) ?? []);
    if (endedOf(deployment).failed.length > 0) draft.report('warning', msg('stacks.started-again'), definition.at);
    else if (reason)
      draft.report('warning', msg('stacks.still-failing', { app: `${app.stack}/${app.name}`, reason }), definition.at);
  }
}

function failureOf(container: Container, nowMs: number): Message | undefined {
  const { phase, health, reason, lastCrash } = container;
  if (reason && (health === 'unhealthy' || phase === 'backoff')) return fromDetail(reason);
  return lastCrash && isCrashLooping(container, nowMs) ? fromDetail(lastCrash) : undefined;
}

/** Notes the completed services, which `docker compose up` would run again. */
function reportDifferences(draft: Draft, apps: readonly DraftedApp[]): void {
  const fromCompose = apps.filter(({ definition }) => definition.spec.compose);
  for (const { app, definition } of fromCompose.filter(({ change }) => change === 'unchanged')) {
    const names = { stack: app.stack, name: app.name };
    if (app.mode === 'job') draft.report('note', msg('stacks.job-not-repeated', names), definition.at);
    else if (countFinished(app) > 0) draft.report('note', msg('stacks.finished-not-repeated', names), definition.at);
  }
}

/**
 * Makes the deploy of an app wait for the ports of the routes that it will have, because they are changed only afterwards. Its
 * undo waits for none: the routes are still the new ones then.
 */
function withAwaitedPorts({ before, view }: Draft, definition: PinnedApp, changes: AppChanges): AppChanges {
  const { stack, app } = changes.deploy;
  const namedIds = (definition.routes ?? []).map((route) => routeIdOf(view, { stack, app }, route));
  const ports = portsToAwait(liveRoutes(view, stack, app), namedIds);
  const field = awaitedPortsField(liveRoutes(before, stack, app), ports);
  if (!('awaitedPorts' in field)) return changes;
  return {
    ...changes,
    deploy: { ...changes.deploy, ...field },
    undo: changes.undo.map((command) => (command.kind === 'app.deploy' ? { ...command, awaitedPorts: [] } : command)),
  };
}

function warnOfInterruptions(draft: Draft, { stack, fleet }: PlanInput, apps: readonly DraftedApp[]): void {
  for (const { definition, version } of apps) {
    const starting = firstStartOf(draft.before, stack, definition.name, fleet.containers);
    if (starting !== undefined && starting.specHash !== version.specHash && hasData(draft.before, stack, definition))
      draft.report('warning', msg('stacks.interrupts-first-start', { name: definition.name }), definition.at);
  }
}

const volumeNamesOf = (spec: VersionSpec): string[] =>
  fromAllContainers(spec, ({ volumes }) => volumes).map(({ name }) => name);

/**
 * Adds what a document declares to an inventory. A network that existed before belongs to its creator, unless it is named after the
 * stack: the inventory that listed it may have lost a conflict.
 */
function withDocument(
  before: StackInventory,
  { apps, networks = [], volumes = [], secrets = [] }: PinnedDocument,
  objects: readonly Command[],
  namedAfterStack: readonly string[],
) {
  const without = (names: string[], external: readonly { name: string }[]) =>
    names.filter((name) => external.every((each) => each.name !== name));
  const created = objects.flatMap((command) => (command.kind === 'network.create' ? command.network : []));
  const adopted = namedAfterStack.filter((name) => networks.some((each) => each.name === name));
  return {
    apps: union(
      before.apps,
      apps.map(({ name }) => name),
    ),
    networks: without(
      union(before.networks, created, adopted),
      networks.filter(({ external }) => external),
    ),
    volumes: without(
      union(
        before.volumes,
        apps.flatMap(({ spec }) => volumeNamesOf(spec)),
      ),
      volumes.filter(({ external }) => external),
    ),
    secrets: without(
      union(
        before.secrets,
        secrets.map(({ name }) => name),
      ),
      secrets.filter(({ valueBase64 }) => valueBase64 === undefined),
    ),
  };
}

/** Finds the apps to prune. They go last, unless they hold a volume or host port that the stack needs, as after a rename. */
function draftOrphans(draft: Draft, { stack, document, prune }: PlanInput, before: StackInventory) {
  const kept = [...document.apps.map(({ name }) => name), ...(document.inactive ?? [])];
  const orphans = before.apps.flatMap((name) => (kept.includes(name) ? [] : (readApp(draft.view, stack, name) ?? [])));
  const names = orphans.map(({ name }) => name);
  const stale = (document.inactive ?? []).filter((name) => {
    const app = before.apps.includes(name) ? readApp(draft.view, stack, name) : undefined;
    return app !== undefined && app.mode !== 'job';
  });
  if (stale.length > 0) draft.report('warning', msg('stacks.inactive', { names: stale, stack }));
  if (prune !== true && names.length > 0) draft.report('warning', msg('stacks.orphans', { names }));
  if (prune !== true) return { pruned: [], blocking: [] };
  const exclusiveResourcesOf = (spec: VersionSpec) => [
    ...volumeNamesOf(spec),
    ...(spec.ports ?? []).flatMap(({ host }) => host ?? []),
    ...(spec.binds ?? []).map((bind) => bind.split(':')[0] ?? '').filter((path) => Object.hasOwn(before.pins, path)),
  ];
  const needed = new Set(document.apps.flatMap(({ spec }) => exclusiveResourcesOf(spec)));
  const blocking = orphans
    .filter((app) =>
      app.deployments
        .flatMap(({ version }) => readVersion(draft.view, app, version)?.spec ?? [])
        .flatMap(exclusiveResourcesOf)
        .some((resource) => needed.has(resource)),
    )
    .map(({ name }) => name);
  for (const name of blocking) dropApp(draft, stack, name);
  return { pruned: names, blocking };
}

/** Restricts an app to the hosts that hold its data paths. If those are several, it fits nowhere. */
export function withPins(app: PinnedApp, pins: StackInventory['pins']): PinnedApp {
  const { spec, dataPaths = [] } = app;
  const { constraints = [] } = spec;
  // A user who has copied the data to another host says so with a constraint.
  if (constraints.some(({ label, op }) => label === 'host' && op === '==')) return app;
  const hosts = union(
    Object.entries(pins).flatMap(([path, host]) => (dataPaths.some((own) => overlaps(own, path)) ? host : [])),
  );
  const added = hosts.map((host) => ({ label: 'host', op: '==' as const, values: [host] }));
  return added.length === 0 ? app : { ...app, spec: { ...spec, constraints: [...constraints, ...added] } };
}

/** Warns of tied apps that will be apart, and of changed peers that will be together. With one host, there is no choice. */
function reportRelations(draft: Draft, relations: Relations, ...placed: Parameters<typeof plannedHostsOf>): void {
  const [drafted, { hosts }] = placed;
  if (hosts.length === 1) return;
  const nameOf = (hostId: string) => hosts.find(({ id }) => id === hostId)?.name ?? hostId;
  const { together, apart } = misplacedAmong(relations, plannedHostsOf(...placed), nameOf);
  const find = (name?: string) => drafted.find(({ app }) => app.name === name);
  const changed = together.filter(({ apps }) => apps.some((name) => find(name)?.change !== 'unchanged'));
  for (const { apps, message } of [...changed, ...apart])
    draft.report('warning', message, find(apps[0])?.definition.at);
  for (const [app, ties] of Map.groupBy(apart.length > 0 ? [] : relations.ties, (tie) => tie.app)) {
    const names = ties.map(({ needed }) => needed);
    if ([app, ...names].some((name) => find(name)?.change === 'create'))
      draft.report('note', msg('placement.tied-together', { app, names }), find(app)?.definition.at);
  }
}

/** Drafts the apps twice: choosing their hosts needs their versions, and a pin to a host becomes part of a version. */
function draftApps(
  draft: Draft,
  input: PlanInput & { readonly drifts: Drifts },
  known: StackInventory['pins'],
  { pruned, blocking }: Record<'pruned' | 'blocking', readonly string[]>,
) {
  const { stack, document, fleet, drifts } = input;
  const pins = { ...known };
  const draftAll = (into: Draft) =>
    document.apps.flatMap((app) => {
      const { name, at } = app;
      const declared = withPins(app, pins);
      const merged =
        input.overridden?.find((each) => each.name === name) ??
        mergeApp(draft.before, input, declared, drifts.get(name));
      const drafted = draftApp(into, stack, merged);
      const fields = drifts.get(name)?.wanted.map(fieldNameOf) ?? [];
      if (!drafted && merged !== declared && !input.overridden)
        into.report('error', msg('overrides.may-conflict', { stack, name, fields }), at);
      return drafted ? { ...drafted, declared } : [];
    });
  const tried = draft.fork();
  const trial = draftAll(tried);
  for (const name of pruned) dropApp(tried, stack, name);
  const relations = relationsOf(tried.view, stack);
  const leaving = [...blocking, ...trial.flatMap(({ app, change }) => (change === 'unchanged' ? [] : app.name))];
  const place = (into: Draft, preferred?: Relations) =>
    planHosts(
      into,
      [...trial, ...(input.companions ?? [])],
      fleet,
      (container) => container.stack === stack && leaving.includes(container.app),
      (document.volumes ?? []).flatMap(({ name, seed, source }) => (seed || source ? name : [])),
      preferred,
    );
  // Relations are only preferences, so they must not be why an app fits nowhere or displaces another.
  const related = draft.fork();
  const plain = draft.fork();
  const relatedHosts = place(related, relations);
  const plainHosts = related.notices.length > 0 ? place(plain) : undefined;
  const isPlain =
    plainHosts !== undefined &&
    (plain.notices.length < related.notices.length || related.notices.some(({ level }) => level === 'error'));
  const hosts = isPlain ? plainHosts : relatedHosts;
  draft.notices.push(...(isPlain ? plain : related).notices);
  reportRelations(draft, relations, trial, fleet, hosts);
  for (const { name, dataPaths: paths = [], mode, at } of document.apps) {
    const host = hosts.get(name)?.name;
    if (host === undefined || paths.length === 0 || mode === 'global') continue;
    for (const path of paths) pins[path] = host;
    draft.report('note', msg('stacks.pinned', { name, host, paths }), at);
  }
  const apps = draftAll(draft).map((each) => {
    const { app, change, version, deploy } = each;
    const host =
      change !== 'unchanged' && followsRelations(relations, app.name, version.spec) && hosts.get(`${app.name}@0`);
    return host ? { ...each, deploy: { ...deploy, plannedHostId: host.id } } : each;
  });
  const declared = apps.flatMap((each) => (each.declared === each.definition ? [] : each.declared));
  return { apps, declared, hosts, pins };
}
