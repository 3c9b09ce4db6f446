import { namespaceOf } from '../../../../protocol/images/image-reference.ts';
import type { OwnedKind } from '../../../../protocol/schemas/tenancy/team.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { projectOfStack } from '../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { inventoryOf } from '../../../stacks/deploys/core/inventory.ts';
import { isForkHost } from '../../../stacks/deploys/core/preview-names.ts';
import { readRouteTable } from '../../../traffic/ingress/core/route-table.ts';
import { listNetworks } from '../../../traffic/network/core/networks.ts';
import { forkOf, previewParentOf } from '../../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { usedNameRecords } from '../records.ts';
import { domainOf, isFree, isInUse, isOwnable, namesOfStack, stackNamedBy } from './names.ts';
import { imagesUsedBy, pushTargetsOf, valuesOf } from './stack-uses.ts';

/** A change of a stack's owner. Undefined stands for the mesh admins. */
export interface StackTransfer {
  readonly stack: string;
  readonly from: string | undefined;
  readonly team: string | undefined;
  readonly force?: boolean | undefined;
}

/** A transfer, with the stack and its previews, and the stacks that stay with its old owner. */
export interface TransferScope extends StackTransfer {
  readonly moving: readonly string[];
  readonly staying: readonly string[];
}

export function scopeOf(view: CatalogView, transfer: StackTransfer): TransferScope {
  const { stack, from } = transfer;
  const others = valuesOf(view, stackRecords.prefix()).flatMap(({ name }) => (name === stack ? [] : name));
  const moving = [stack, ...others.filter((each) => previewParentOf(view, each) === stack)];
  const staying = others.filter((each) => !moving.includes(each) && ownerOf(view, 'stack', each) === from);
  return { ...transfer, moving, staying };
}

/** Lists the names that move with a stack: those of its old owner that it uses, and that no staying stack needs. */
export function movesOf(view: CatalogView, scope: TransferScope): { kind: OwnedKind; name: string }[] {
  const recorded = scope.moving.flatMap((stack) => namesOfStack(view, stack));
  const ofKind = (kind: OwnedKind, select: typeof namespacesOf) =>
    [
      ...new Set(
        select(
          view,
          scope,
          recorded.flatMap((each) => (each.kind === kind ? each.name : [])),
        ),
      ),
    ]
      .filter((name) => isOwnable(kind, name))
      .map((name) => ({ kind, name }));
  return [
    ...scope.moving.slice(1).map((name) => ({ kind: 'stack', name }) as const),
    ...ofKind('namespace', namespacesOf),
    ...ofKind('network', networksOf),
    ...ofKind('domain', domainsOf),
  ];
}

/** A namespace that the stack builds into moves even if others run its images, because its next build needs it. */
function namespacesOf(view: CatalogView, { from, moving, staying }: TransferScope, recorded: string[]): string[] {
  const projects = moving.map((each) => projectOfStack(view, each));
  const targets = moving.flatMap((each) => pushTargetsOf(view, each));
  const kept = new Set(staying.flatMap((each) => [projectOfStack(view, each), ...pushTargetsOf(view, each)]));
  const read = new Set(
    staying.flatMap((each) => imagesUsedBy(view, each)).map(({ repository = '' }) => namespaceOf(repository)),
  );
  const isAvailable = (name: string) =>
    recorded.includes(name) ||
    (ownerOf(view, 'namespace', name) === from && (from !== undefined || isInUse(view, 'namespace', name))) ||
    (projects.includes(name) && isFree(view, 'namespace', name, from));
  // The namespace of the team's name is the team's own, whichever stack builds into it.
  return [...projects, ...recorded, ...targets.filter((name) => name !== from)].filter(
    (name) => isAvailable(name) && !kept.has(name) && (targets.includes(name) || !read.has(name)),
  );
}

/** Includes the deleted networks of its Compose files, so that the new team can create them again. */
function networksOf(view: CatalogView, { from, moving, staying }: TransferScope, recorded: string[]): string[] {
  const networks = listNetworks(view).filter(({ stack }) => stack === undefined);
  const usedBy = (stacks: readonly string[]) =>
    networks.filter(({ apps }) => apps.some((app) => stacks.includes(app.split('/')[0] ?? ''))).map(({ name }) => name);
  const named = valuesOf(view, usedNameRecords.prefix('network'))
    .map(({ name }) => name)
    .filter((name) => moving.includes(stackNamedBy(view, 'network', name) ?? ''));
  const kept = [...usedBy(staying), ...networks.flatMap(({ name, macvlan }) => (macvlan ? name : []))];
  return [
    ...usedBy(moving),
    ...moving.flatMap((each) => inventoryOf(view, each).networks),
    ...named,
    ...recorded,
  ].filter((name) => ownerOf(view, 'network', name) === from && !kept.includes(name));
}

/** Lists the host names of a stack's routes that need a domain. A wildcard counts as the name that it is under. */
function hostsOf(view: CatalogView, stack: string): string[] {
  const { all, settings } = readRouteTable(view);
  return all
    .flatMap((route) => (route.stack === stack && !route.internal && route.host) || [])
    .filter((host) => !(forkOf(view, stack) && isForkHost(stack, settings.domain, host)))
    .map((host) => host.replace('*.', ''));
}

/** If others need the domain of a host name, or it has none, the host name itself becomes a domain of the stack. */
function domainsOf(view: CatalogView, { stack, from, team, moving }: TransferScope, recorded: string[]): string[] {
  const { all, settings } = readRouteTable(view);
  const ofOthers = all.filter((route) => !moving.includes(route.stack) && ownerOf(view, 'stack', route.stack) !== team);
  const otherHosts = [...ofOthers.flatMap(({ host }) => host ?? []), ...(settings.domain ? [settings.domain] : [])];
  const isUnshared = (name: string) =>
    !otherHosts.some(
      (host) => `.${host}`.endsWith(`.${name}`) && (domainOf(view, host)?.name ?? '').length <= name.length,
    );
  const ofRoutes = hostsOf(view, stack).flatMap((host) => {
    const domain = domainOf(view, host);
    return domain?.team === from ? ([domain?.name ?? host, host].find(isUnshared) ?? []) : [];
  });
  return [...ofRoutes, ...recorded.filter(isUnshared)];
}
