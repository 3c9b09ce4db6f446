import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { ownerRecords } from '../../../foundation/access/records.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { isPreviewHost, isPreviewNetwork, previewNameOf } from '../../../stacks/deploys/core/preview-names.ts';
import { acquireName } from '../../../tenancy/teams/core/acquire-name.ts';
import { isFree, isInUse, ownerWrite, releaseWrites, usedNameWrite } from '../../../tenancy/teams/core/names.ts';
import { usedNameRecords } from '../../../tenancy/teams/records.ts';
import { nameOf, readRouteTable } from '../../../traffic/ingress/core/route-table.ts';
import {
  inheritedSettingsOf,
  noSuchStack,
  previewParentOf,
  putStack,
  readStack,
} from '../../../workloads/apps/core/stacks.ts';
import { appRecords, stackRecords } from '../../../workloads/apps/records.ts';

/** A preview is a stack, and has a namespace of the same name for its images. */
const KINDS = ['stack', 'namespace'] as const;

/** Checks that a preview would take nothing over, and that the names it needs are free. */
function isAvailable(view: CatalogView, stack: string, team: string | undefined): boolean {
  const isUnused = (kind: 'stack' | 'namespace' | 'network', name: string) =>
    team === undefined
      ? !isInUse(view, kind, name) && !ownerOf(view, kind, name) && !view.get(usedNameRecords.key(kind, name))?.team
      : isFree(view, kind, name, team);
  const { all, settings } = readRouteTable(view);
  const namesOf = (kind: string) =>
    [...view.list(ownerRecords.prefix(kind)), ...view.list(usedNameRecords.prefix(kind))].map(
      ({ value }) => value.name,
    );
  const hosts = [...all.map((route) => nameOf(route, settings.domain)), ...namesOf('domain')];
  return (
    KINDS.every((kind) => isUnused(kind, stack)) &&
    namesOf('network').every((name) => !isPreviewNetwork(stack, name) || isUnused('network', name)) &&
    !hosts.some((host) => isPreviewHost(stack, settings.domain, host))
  );
}

/** Creates a preview, with the owner and the defaults of its parent. Others cannot guess the name that it falls back to. */
export function createStack(
  { stack: parent, number }: CommandOf<'preview.create'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const model = readStack(view, parent);
  if (model === undefined) return noSuchStack(parent);
  const team = ownerOf(view, 'stack', parent);
  const plain = previewNameOf(parent, number);
  const random = previewNameOf(parent, number, hashHex(String(context.rng())).slice(0, 5));
  const name = [plain, random].find((each) => isAvailable(view, each, team));
  if (name === undefined) return refuse('conflict', msg('teams.name-taken', { kind: 'stack', name: plain }));
  const created = putStack({ kind: 'stack.put', stack: name }, view, context);
  if (!created.ok) return created;
  // The names belong to the parent even if it has no team, so that they follow a transfer on the other side of a partition.
  const owners: Write[] = team === undefined ? [usedNameWrite('namespace', name, team, context.nowMs)] : [];
  for (const kind of KINDS) {
    const claim =
      team === undefined
        ? undefined
        : acquireName({ kind: 'owner.claim', type: kind, name, team }, view, context, parent);
    if (claim?.ok === false) return claim;
    owners.push(...(claim?.writes ?? [ownerWrite({ kind, name, stack: parent, createdAt: timestamp(context) })]));
  }
  const value: StackRecord = {
    ...inheritedSettingsOf(model),
    id: stackIdOf(view, name),
    name,
    preview: { parent, number },
    createdAt: timestamp(context),
  };
  return accept({ name }, { key: stackRecords.key(name), value }, ...owners);
}

/** Deletes an empty preview. Its names no longer count against the team's limit, but no other team can take them. */
export function releaseStack(
  { stack }: CommandOf<'preview.release'>,
  view: CatalogView,
  { nowMs }: DecideContext,
): Verdict {
  if (previewParentOf(view, stack) === undefined) return noSuchStack(stack);
  if (view.list(appRecords.prefix(stack)).length > 0) return refuse('conflict', msg('stacks.changed', { stack }));
  const networks = view.list(ownerRecords.prefix('network')).filter(({ value }) => isPreviewNetwork(stack, value.name));
  const team = ownerOf(view, 'stack', stack);
  const released = [
    ...KINDS.flatMap((kind) => view.get(ownerRecords.key(kind, stack)) ?? []),
    ...networks.map(({ value }) => value),
  ]
    .filter(({ kind, name }) => team === ownerOf(view, kind, name) && (kind === 'stack' || !isInUse(view, kind, name)))
    .flatMap((owned) => releaseWrites(view, owned, nowMs, team));
  return accept({}, { key: stackRecords.key(stack), value: undefined }, ...released);
}
