import { msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import type { StackRequest } from '../../../../protocol/schemas/stacks/stack.ts';
import type { AppChange } from '../../../../protocol/schemas/stacks/stack-operation.ts';
import type { StackReview } from '../../../../protocol/schemas/stacks/stack-review.ts';
import type { StackInventory } from '../../../../protocol/schemas/workloads/stack.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { awaitedPortsField, portsToAwait, tcpTargetsOf } from '../../../traffic/ingress/core/awaited-ports.ts';
import { liveRoutes } from '../../../traffic/ingress/core/live-routes.ts';
import { routeIdOf } from '../../../traffic/ingress/core/route-decisions.ts';
import type { AppChanges, Baseline, ChangeSet, PinnedApp, PinnedDocument, RouteChoices } from './change-set.ts';
import { declaredDocumentOf } from './change-set.ts';
import { editableStateOf } from './concurrent-edits.ts';
import { checkDatabaseNames } from './database-parts.ts';
import { checkDependencies } from './dependencies.ts';
import type { Draft } from './draft.ts';
import { type AppsInput, draftApps } from './draft-apps.ts';
import { draftOrphans, volumeNamesOf } from './draft-orphans.ts';
import { draftRoutes, type RoutesInput } from './draft-routes.ts';
import { inventoryOf, networksNamedAfter, union } from './inventory.ts';
import { checkLinkedDocument } from './linked-variables.ts';
import { STACK } from './overrides/baselines.ts';
import { type Drifts, findOverrides } from './overrides/find-overrides.ts';
import { draftAppSettings, secretsToSet } from './overrides/merge-app.ts';
import { recreation, replacedRunsOf, undoOf, withoutKeptScaling } from './plan-apps.ts';
import { type DirectoriesInput, draftDirectories } from './plan-directories.ts';
import { currentSecret, draftObjects, draftSecrets, draftVolumes, type PluginEncryptor } from './plan-objects.ts';
import { draftReleaseCommands, type ReleaseCommandsInput } from './plan-release-commands.ts';
import { isFailing, reportFailing, reportFinished, reportHostPorts, reportInterruptedStarts } from './report-apps.ts';
import { reportPeerTurns, reportStops } from './report-stops.ts';
import { reportEffects } from './review/report-effects.ts';
import { reviewPlan } from './review/review-plan.ts';
import { reportDiscardedWrites, writtenFilesOf } from './written-files.ts';

// Turns a document into a change set: the commands that deploy it, and those that undo them.
//
// - Each command is applied to the draft at once, so later ones see its effect. An app can use the secret that the same deploy sets.
// - `draft.before` is the catalog as it is, and `draft.view` as it will be. The diff, the risks and the undo come from comparing the two.
// - Overrides are kept. If a user has scaled an app by hand, the deploy keeps that count until the file changes it too.
// - An error does not end the drafting. It becomes a notice of the draft, and the result must then not run.

interface StackDraftInput
  extends Pick<StackRequest, 'prune' | 'rollback' | 'ttlMs'>,
    AppsInput,
    RoutesInput,
    DirectoriesInput,
    ReleaseCommandsInput {
  readonly encryptPlugin: PluginEncryptor;
  /** The number of the deploy that a rollback returns to. */
  readonly rollbackTo?: number | undefined;
}

/** The input with the stack's overrides. Its document says what each volume holds after the deploy. */
type Input = StackDraftInput & { readonly drifts: Drifts };
type Directories = ReturnType<typeof draftDirectories>;
type Parts = ReturnType<typeof draftParts>;

export interface DraftedStack {
  readonly changes: ChangeSet;
  readonly review: Required<StackReview>;
  /** What happens to each app. This becomes the input of the operation. */
  readonly apps: AppChange[];
  /** Everything that the stack has, or may have once the deploy has begun. */
  readonly inventory: StackInventory;
  /** The volumes whose directory has yet to be uploaded. */
  readonly seeds: string[];
  /** The volumes that do not get the user's current files. */
  readonly outdated: ReadonlySet<string>;
  /** See `planHosts`. */
  readonly hosts: ReadonlyMap<string, Host>;
}

/** Drafts the deploy of a stack, and reports its errors, warnings and notes to the draft. */
export function draftStack(draft: Draft, given: StackDraftInput): DraftedStack {
  const { stack, fleet } = given;
  const written = writtenFilesOf(draft.before, stack, fleet.containers);
  const directories = draftDirectories(draft, given, written);
  const drifts = findOverrides(draft.before, given);
  const input = { ...given, document: directories.document, drifts };
  const parts = draftParts(draft, input);
  const { apps, pruned, blocking, pins } = parts;

  reportFinished(draft, apps);
  reportHostPorts(draft, stack, apps);
  reportFailing(draft, apps, fleet);
  if (fleet.isSplitEvenly) draft.report('warning', msg('stacks.split-evenly'));
  reportDiscardedWrites(draft, given, apps, written);
  const { review, baselines, restated } = reviewPlan(draft, input, {
    document: declaredDocumentOf(parts),
    drifts,
    pruned,
    pins,
    hosts: fleet.hosts,
  });

  const changes = changeSetOf(draft, input, parts, directories, baselines);
  reportInterruptedStarts(draft, input, apps);
  reportStops(draft, input, apps, blocking);
  reportPeerTurns(draft, input, apps, parts.peerGroups);
  reportEffects(draft, { ...input, apps, pruned, changes });
  return {
    changes: { ...changes, plannedOn: editableStateOf(draft.before, stack, changes, input.keyedHash) },
    review,
    apps: listApps(input, parts, changes, restated),
    inventory: inventoryAfter(draft, input, parts),
    seeds: [...parts.volumes.seeds, ...directories.seeds],
    outdated: directories.outdated,
    hosts: parts.hosts,
  };
}

/** Drafts each part of the stack after those that it needs. Volumes follow the apps, because a new volume goes to the host of its app. */
function draftParts(draft: Draft, input: Input) {
  const { stack, document, drifts } = input;
  const before = inventoryOf(draft.before, stack);
  draft.notices.push(...checkDependencies(document.apps), ...checkDatabaseNames(draft.before, stack, document));
  const objects = draftObjects(draft, stack, document, input.encryptPlugin);
  const secrets = draftSecrets(draft, stack, { ...document, secrets: wantedSecrets(draft, input) }, input.secrets);
  const orphans = draftOrphans(draft, input, before);
  const { apps, declared, hosts, pins, peerGroups } = draftApps(draft, input, before.pins, orphans);
  const definitions = apps.map(({ definition }) => definition);
  const settings = apps.flatMap((each) => draftAppSettings(draft, each, drifts.get(each.app.name)));
  const volumes = draftVolumes(draft, stack, document, apps, hosts, input.fleet.hosts.length);
  const routes = draftRoutes(draft, input, definitions, before.routes, orphans.pruned);
  const releaseCommands = draftReleaseCommands(draft, input, apps, orphans.pruned);
  const withOverrides: PinnedDocument = { ...document, apps: definitions };
  draft.notices.push(...checkLinkedDocument(draft.before, input, withOverrides));
  return {
    document: withOverrides,
    declared,
    before,
    objects,
    secrets,
    ...orphans,
    apps,
    hosts,
    pins,
    peerGroups,
    settings,
    volumes,
    routes,
    releaseCommands,
  };
}

/** Lists the secrets to set. A rollback sets only missing ones, because the value of an earlier deploy may have leaked. */
function wantedSecrets({ before }: Draft, input: Input) {
  const { stack, document, drifts, rollbackTo } = input;
  return secretsToSet(input, document, drifts.get(STACK)).filter(
    ({ name }) => rollbackTo === undefined || currentSecret(before, stack, name) === undefined,
  );
}

/** Puts the drafted commands in the order in which the operation sends them, and adds those that undo them. */
function changeSetOf(
  draft: Draft,
  { stack, readFile, rollback }: Input,
  parts: Parts,
  directories: Directories,
  baselines: readonly Baseline[],
): ChangeSet {
  const { document, declared, objects, volumes, secrets, settings, routes, blocking } = parts;
  return {
    document,
    declared,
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
    apps: parts.apps.map((each) =>
      withAwaitedPorts(draft, each.definition, {
        name: each.app.name,
        deploy: withoutKeptScaling(draft.before, each, each.deploy),
        replacedRuns: replacedRunsOf(draft.before, each),
        routes: changedRoutesOf(parts, each.app.name),
        undo: undoOf(draft.before, each, readFile),
      }),
    ),
    ...parts.releaseCommands.changes,
    ...(parts.peerGroups.length > 0 && { peerGroups: parts.peerGroups }),
    baselines,
    rollsBack: rollback ?? true,
    undoFirst: [...secrets.undo, ...directories.undo, ...settings.map(({ undo }) => undo)],
    undoLast: [...blocking.flatMap((name) => recreation(draft.before, stack, name, readFile)), ...routes.undo],
    before: parts.before,
    existingVolumes: draft.before.list(volumeRecords.prefix(stack)).map(({ value }) => value.name),
  };
}

const changedRoutesOf = ({ routes }: Parts, app: string): RouteChoices[] =>
  routes.changed.filter(([put]) => put?.app === app);

/**
 * Makes the deploy of an app wait for the ports of the routes that it will have, because they are changed only afterwards. Its
 * undo waits for none: the routes are still the new ones then.
 */
function withAwaitedPorts(draft: Draft, definition: PinnedApp, planned: AppChanges): AppChanges {
  const { before, view } = draft;
  const changes = withRoutedPorts(draft, planned);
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

/** Names the ports that routes will publish for an app, and in its undo those that they have published so far. */
function withRoutedPorts({ before, view }: Draft, changes: AppChanges): AppChanges {
  const { stack, app } = changes.deploy;
  const routedPorts = tcpTargetsOf(liveRoutes(view, stack, app));
  const old = tcpTargetsOf(liveRoutes(before, stack, app));
  if (routedPorts.join() === old.join()) return changes;
  return {
    ...changes,
    deploy: { ...changes.deploy, routedPorts },
    undo: changes.undo.map((command) => (command.kind === 'app.deploy' ? { ...command, routedPorts: old } : command)),
  };
}

/**
 * Lists what happens to each app. One whose containers stay still counts as updated if its routes or its source change. Only a deploy
 * that changes something is retained, and the next deploy must know what this source has set.
 *
 * @param restated the apps whose source changes
 */
function listApps({ stack, fleet }: Input, parts: Parts, changes: ChangeSet, restated: readonly string[]): AppChange[] {
  const deployed = parts.apps.map(({ app: { name }, change, version }): AppChange => {
    const hasOtherChanges = restated.includes(name) || changedRoutesOf(parts, name).length > 0;
    return {
      name,
      version: version.number,
      ...(isFailing(fleet, stack, name) && { wasFailing: true }),
      change: change === 'unchanged' && hasOtherChanges ? 'update' : change,
      ...(changes.releaseCommands?.some(({ app }) => app === name) && { hasReleaseCommand: true }),
    };
  });
  return [...deployed, ...parts.pruned.map((name): AppChange => ({ name, change: 'remove' }))];
}

/**
 * Adds what a document declares to the stack's inventory, and takes out what it declares as external. A network that existed before
 * belongs to its creator, unless it is named after the stack: the inventory that listed it may have lost a conflict.
 */
function inventoryAfter(draft: Draft, { stack, document }: Input, parts: Parts): StackInventory {
  const { apps, networks = [], volumes = [], secrets = [] } = document;
  const { before, objects, releaseCommands, routes, pins } = parts;
  const createdNetworks = objects.flatMap((command) => (command.kind === 'network.create' ? command.network : []));
  const namedNetworks = networksNamedAfter(draft.before, stack).filter((name) => namesOf(networks).includes(name));
  const mountedVolumes = apps.flatMap(({ spec }) => volumeNamesOf(spec));
  const externalNetworks = networks.filter(({ external }) => external);
  const externalVolumes = volumes.filter(({ external }) => external);
  const externalSecrets = secrets.filter(({ valueBase64 }) => valueBase64 === undefined);
  return {
    apps: union(before.apps, namesOf(apps)),
    networks: without(union(before.networks, createdNetworks, namedNetworks), externalNetworks),
    volumes: without(union(before.volumes, mountedVolumes), externalVolumes),
    secrets: without(union(before.secrets, namesOf(secrets)), externalSecrets),
    ...releaseCommands.inventory,
    routes: union(before.routes, routes.ids),
    pins,
  };
}

type Named = readonly { readonly name: string }[];

const namesOf = (objects: Named): string[] => objects.map(({ name }) => name);

const without = (names: readonly string[], objects: Named): string[] =>
  names.filter((name) => objects.every((each) => each.name !== name));
