import { msg } from '../../../../protocol/messages/message.ts';
import type { Container, Host } from '../../../../protocol/schemas/foundation/host.ts';
import type { StackInventory } from '../../../../protocol/schemas/workloads/stack.ts';
import { gpusOf } from '../../../../protocol/workloads/gpu-requests.ts';
import { overlaps } from '../../../../protocol/workloads/system-paths.ts';
import { ifReadable } from '../../../foundation/catalog/core/reading.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import {
  followsRelations,
  hasOwnRules,
  misplacedAmong,
  type Relations,
  relationsOf,
} from '../../../storage/volumes/core/related-apps.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import type { PinnedApp, PinnedDocument } from './change-set.ts';
import type { Draft } from './draft.ts';
import type { Orphans } from './draft-orphans.ts';
import type { Fleet } from './host-capacity.ts';
import { union } from './inventory.ts';
import { fieldNameOf } from './overrides/fields.ts';
import type { Drifts } from './overrides/find-overrides.ts';
import { mergeApp } from './overrides/merge-app.ts';
import { type CopyInput, type DraftedApp, draftApp, dropApp, type FileReader } from './plan-apps.ts';
import { planHosts, plannedHostsOf } from './plan-hosts.ts';
import type { ReviewInput } from './review/review-plan.ts';

// Drafts the apps of a stack with their overrides, and chooses their hosts.
//
// - An app that keeps data in a host path, such as `/srv/db`, is pinned to one host by a constraint. Later deploys keep the pin.
// - The apps are drafted twice. Choosing their hosts needs their versions, and a pin then becomes part of a version.
// - Relations between apps are only preferences. For example, the peers of a ZooKeeper cluster get different hosts if they fit there.

export interface AppsInput extends CopyInput, ReviewInput {
  readonly document: PinnedDocument;
  readonly fleet: Fleet;
  readonly readFile: FileReader;
}

type Input = AppsInput & { readonly drifts: Drifts };
/** The name of the host of each data path. */
type Pins = StackInventory['pins'];
type Hosts = ReadonlyMap<string, Host>;

/** Drafts all apps of a document. `declared` lists those that have overrides, as their source has them. */
export function draftApps(draft: Draft, input: Input, oldPins: Pins, { pruned, blocking }: Orphans) {
  const { stack, fleet } = input;
  const trialDraft = draft.fork();
  const trialApps = draftEach(trialDraft, draft.before, input, oldPins);
  for (const name of pruned) dropApp(trialDraft, stack, name);
  const relations = relationsOf(trialDraft.view, stack);

  const hosts = chooseHosts(draft, input, trialApps, blocking, relations);
  reportRelations(draft, relations, trialApps, fleet, hosts);
  const pins = { ...oldPins, ...pinDataPaths(draft, input, oldPins, hosts) };

  const apps = draftEach(draft, draft.before, input, pins).map((each) => withPlannedHost(each, relations, hosts));
  const declared = apps.flatMap((each) => (each.declared === each.definition ? [] : each.declared));
  return { apps, declared, hosts, pins, peerGroups: relations.peerGroups };
}

/**
 * Drafts each app with its pins and its overrides. One that is refused is reported, and left out.
 *
 * @param before the catalog before the whole deploy. That of a forked draft already has the earlier commands
 */
function draftEach(draft: Draft, before: CatalogView, input: Input, pins: Pins) {
  const { stack, document, drifts, overridden } = input;
  return document.apps.flatMap((app) => {
    const { name, at } = app;
    const drift = drifts.get(name);
    const declared = withPins(app, pins);
    const merged = overridden?.find((each) => each.name === name) ?? mergeApp(before, input, declared, drift);
    const drafted = draftApp(draft, stack, merged);
    if (drafted) return { ...drafted, declared };
    // The cause may be an override, which the user does not see in the file.
    if (merged !== declared && !overridden) {
      const fields = drift?.wanted.map(fieldNameOf) ?? [];
      draft.report('error', msg('overrides.may-conflict', { stack, name, fields }), at);
    }
    return [];
  });
}

/** Restricts an app to the hosts that hold its data paths. If those are several, it fits nowhere. */
export function withPins(app: PinnedApp, pins: Pins): PinnedApp {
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

/** Chooses the hosts that suit the relations. It ignores those if they may be why an app fits nowhere or displaces another. */
function chooseHosts(
  draft: Draft,
  { stack, document, fleet, companions = [] }: Input,
  apps: readonly DraftedApp[],
  blocking: readonly string[],
  relations: Relations,
): Hosts {
  const leaving = [...blocking, ...apps.flatMap(({ app, change }) => (change === 'unchanged' ? [] : app.name))];
  // A restore removes the containers of these apps before it deploys anything.
  const isReplaced = (container: Container) =>
    companions.some(({ app }) => app.uid === container.appUid) ||
    ifReadable(() => readApp(draft.before, container.stack, container.app)?.deployments.length === 0, false);
  const isLeaving = (container: Container) =>
    (container.stack === stack && leaving.includes(container.app)) || isReplaced(container);
  const seeded = (document.volumes ?? []).flatMap(({ name, seed, source }) => (seed || source ? name : []));
  const tryPlacing = (preferred?: Relations) => {
    const trial = draft.fork();
    const hosts = planHosts(trial, [...apps, ...companions], fleet, isLeaving, seeded, preferred);
    return { hosts, notices: trial.notices };
  };

  let best = tryPlacing(relations);
  if (best.notices.length > 0) {
    const unrelated = tryPlacing();
    const hasError = best.notices.some(({ level }) => level === 'error');
    if (hasError || unrelated.notices.length < best.notices.length) best = unrelated;
  }
  draft.notices.push(...best.notices);
  return best.hosts;
}

/** Warns of tied apps that will be apart, and of changed peers that will be together. With one host, there is no choice. */
function reportRelations(
  draft: Draft,
  relations: Relations,
  drafted: readonly DraftedApp[],
  fleet: Fleet,
  hosts: Hosts,
): void {
  if (fleet.hosts.length === 1) return;
  const nameOf = (hostId: string) => fleet.hosts.find(({ id }) => id === hostId)?.name ?? hostId;
  const { together, apart } = misplacedAmong(relations, plannedHostsOf(drafted, fleet, hosts), nameOf);
  const find = (name?: string) => drafted.find(({ app }) => app.name === name);
  const changed = together.filter(({ apps }) => apps.some((name) => find(name)?.change !== 'unchanged'));
  for (const { apps, message } of [...changed, ...apart])
    draft.report('warning', message, find(apps[0])?.definition.at);
  const estimated = [...changed, ...apart]
    .flatMap(({ apps }) => apps)
    .filter((name) => find(name)?.change === 'create');
  for (const [host, names] of Map.groupBy(union(estimated), (name) => hosts.get(name)?.name))
    if (host !== undefined) draft.report('note', msg('stacks.host-estimate', { host, names }));
  if (apart.length > 0) return;
  for (const [app, ties] of Map.groupBy(relations.ties, (tie) => tie.app)) {
    const names = ties.map(({ needed }) => needed);
    if ([app, ...names].some((name) => find(name)?.change === 'create'))
      draft.report('note', msg('placement.tied-together', { app, names }), find(app)?.definition.at);
  }
}

/** Pins the data paths of each app to its host, and notes that. A global app has its paths on every host. */
function pinDataPaths(draft: Draft, { document, fleet }: Input, oldPins: Pins, hosts: Hosts): Pins {
  const pins: Pins = {};
  for (const { name, dataPaths: paths = [], mode, at } of document.apps) {
    const host = hosts.get(name)?.name;
    if (host === undefined || paths.length === 0 || mode === 'global') continue;
    for (const path of paths) pins[path] = host;
    const isDecided = fleet.hosts.length === 1 || paths.some((path) => oldPins[path] === host);
    draft.report('note', msg('stacks.pinned', { name, host, paths }), at);
    if (!isDecided) draft.report('note', msg('stacks.host-estimate', { host, names: [name] }), at);
  }
  return pins;
}

/** Tells the auction of a changed app which host its relations, or the GPUs of the other apps, call for. */
function withPlannedHost<T extends DraftedApp>(drafted: T, relations: Relations, hosts: Hosts): T {
  const { app, change, version, deploy, deployment } = drafted;
  const { spec } = version;
  // The auctions of a stack's apps run at the same time, so each would find the same GPU unused.
  const needsOneGpuHost =
    gpusOf(spec).gpus !== undefined && app.mode === undefined && deployment.replicas === 1 && !hasOwnRules(spec);
  if (change === 'unchanged' || !(needsOneGpuHost || followsRelations(relations, app.name, spec))) return drafted;
  const host = hosts.get(`${app.name}@0`);
  return host ? { ...drafted, deploy: { ...deploy, plannedHostId: host.id } } : drafted;
}
