import { msg } from '../../../../protocol/messages/message.ts';
import type { StackRequest } from '../../../../protocol/schemas/stacks/stack.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { StackInventory } from '../../../../protocol/schemas/workloads/stack.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import type { PinnedDocument } from './change-set.ts';
import type { Draft } from './draft.ts';
import { dropApp } from './plan-apps.ts';

// An orphan, as in Docker Compose, is an app that an earlier deploy has created and that the files no longer have.
//
// - Without `prune`, an orphan keeps running, and the plan warns of it. A service whose profile is off is not an orphan.
// - With `prune`, it is deleted at the end of the deploy, when the other apps work.
// - It is deleted first if it holds something that another app needs. For example, after `db` is renamed to `postgres`, both mount one volume.

interface OrphansInput extends Pick<StackRequest, 'prune'> {
  readonly stack: string;
  readonly document: PinnedDocument;
}

export interface Orphans {
  /** The apps that the deploy deletes. */
  readonly pruned: readonly string[];
  /** Those of them that it must delete before it deploys the others. */
  readonly blocking: readonly string[];
}

/** Finds the apps to prune, and removes the blocking ones from the draft. */
export function draftOrphans(draft: Draft, input: OrphansInput, before: StackInventory): Orphans {
  const { stack, document, prune } = input;
  const kept = [...document.apps.map(({ name }) => name), ...(document.inactive ?? [])];
  const orphans = before.apps.flatMap((name) => (kept.includes(name) ? [] : (readApp(draft.view, stack, name) ?? [])));
  const names = orphans.map(({ name }) => name);
  reportInactive(draft, input, before);
  if (prune !== true) {
    if (names.length > 0) draft.report('warning', msg('stacks.orphans', { names }));
    return { pruned: [], blocking: [] };
  }

  const needed = new Set(document.apps.flatMap(({ spec }) => exclusiveResourcesOf(spec, before.pins)));
  const isBlocking = (app: App) =>
    app.deployments
      .flatMap(({ version }) => readVersion(draft.view, app, version)?.spec ?? [])
      .flatMap((spec) => exclusiveResourcesOf(spec, before.pins))
      .some((resource) => needed.has(resource));
  const blocking = orphans.filter(isBlocking).map(({ name }) => name);
  for (const name of blocking) dropApp(draft, stack, name);
  return { pruned: names, blocking };
}

/** Warns of the services that keep running although their profile is off. */
function reportInactive(draft: Draft, { stack, document }: OrphansInput, before: StackInventory): void {
  const names = (document.inactive ?? []).filter((name) => {
    const app = before.apps.includes(name) ? readApp(draft.view, stack, name) : undefined;
    return app !== undefined && app.mode !== 'job';
  });
  if (names.length > 0) draft.report('warning', msg('stacks.inactive', { names, stack }));
}

/** Lists what an app must give up before its successor starts: its volumes, its host ports and its data paths. */
function exclusiveResourcesOf(spec: VersionSpec, pins: StackInventory['pins']): (string | number)[] {
  const hostPorts = (spec.ports ?? []).flatMap(({ host }) => host ?? []);
  const hostPaths = (spec.binds ?? []).map((bind) => bind.split(':')[0] ?? '');
  return [...volumeNamesOf(spec), ...hostPorts, ...hostPaths.filter((path) => Object.hasOwn(pins, path))];
}

export const volumeNamesOf = (spec: VersionSpec): string[] =>
  fromAllContainers(spec, ({ volumes }) => volumes).map(({ name }) => name);
