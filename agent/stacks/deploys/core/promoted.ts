import type { StackApp, StackDocument } from '../../../../protocol/schemas/stacks/stack-document.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { type ContainerImage, type ImagePin, pinsOf } from './image-pins.ts';

type Route = NonNullable<StackApp['routes']>[number];
type Port = NonNullable<StackApp['ports']>[number];
type Scale = Pick<StackApp, 'replicas' | 'autoscale'>;

/** Where a stack differs from the files that were promoted to it. It holds until the stack gets other files. */
export interface Promoted {
  readonly images: readonly ImagePin[];
  /** The names and ports that the files give to the other stack. */
  readonly foreign: readonly string[];
  readonly apps: readonly {
    readonly name: string;
    readonly routes: readonly Route[];
    readonly ports: readonly Port[];
    readonly scale?: { readonly inFile: Scale; readonly own: Scale };
  }[];
}

/** Returns what only one stack of a mesh can have: a name with its path, or a public port. */
function addressOf(item: Route | Port): string {
  if ('target' in item)
    return [undefined, 80, 443].includes(item.published) ? '' : `${item.protocol}/${item.published}`;
  const isExclusive = !item.internal && (item.host || item.protocol === 'tcp' || item.protocol === 'udp');
  return isExclusive ? formatRoute(item).replace(/:\d+$/, '').toLowerCase() : '';
}

/** Routes from `--route` have no location. */
const inFile = <T extends Route | Port>(items: readonly T[] = []): T[] =>
  items.filter((item) => item.at && addressOf(item));
const addressesOf = (apps: readonly StackApp[]): string[] =>
  apps.flatMap(({ routes = [], ports = [] }) => [...routes, ...ports].map(addressOf)).filter(Boolean);
const scaleOf = ({ replicas = 1, autoscale }: Scale): Scale => ({ replicas, ...(autoscale && { autoscale }) });
const isSameScale = (a: Scale, b: Scale): boolean => canonicalJson(scaleOf(a)) === canonicalJson(scaleOf(b));

/**
 * Decides what the target of a promotion keeps.
 *
 * @param loaded the promoted files, with the target's variables
 * @param origin the apps of the stack that they come from
 * @param previous the target's apps so far
 */
export function planPromoted(
  { loaded, origin, previous }: Record<'loaded' | 'origin' | 'previous', readonly StackApp[]>,
  images: readonly ContainerImage[],
): Promoted {
  const wanted = addressesOf(loaded);
  const own = addressesOf(previous);
  const others = addressesOf(origin);
  const isLost = (item: Route | Port) => !wanted.includes(addressOf(item));
  const apps = loaded.flatMap((app) => {
    const { name } = app;
    const [old, tested] = [previous, origin].map((list) => list.find((each) => each.name === name));
    if (old === undefined) return [];
    // A count that differs between the two stacks comes from a variable, and so is the target's already.
    const isCopied = old.mode === app.mode && isSameScale(app, tested ?? app) && !isSameScale(app, old);
    // The tested image listens where the tested files say.
    const twinOf = (route: Route) =>
      inFile(app.routes).find(
        (each) => others.includes(addressOf(each)) && each.path === route.path && each.protocol === route.protocol,
      );
    const isServed = ({ targetPort }: Route) => app.routes?.some((each) => each.targetPort === targetPort);
    return {
      name,
      routes: inFile(old.routes)
        .filter(isLost)
        .map((route) => (isServed(route) ? route : { ...route, targetPort: (twinOf(route) ?? route).targetPort })),
      ports: inFile(old.ports).filter(isLost),
      ...(isCopied && { scale: { inFile: scaleOf(app), own: scaleOf(old) } }),
    };
  });
  const foreign = [...new Set(wanted)].filter((address) => others.includes(address) && !own.includes(address));
  return { images: pinsOf(loaded, images), foreign, apps };
}

/** Gives a document the target's own routes, ports and replica counts. */
export function withOwnSettings(document: StackDocument, { foreign, apps: kept }: Promoted): StackDocument {
  const stated = addressesOf(document.apps);
  const merge = <T extends Route | Port>(items: readonly T[] = [], own: readonly T[] = []) => [
    ...items.filter((item) => !item.at || !foreign.includes(addressOf(item))),
    ...own.filter((item) => !stated.includes(addressOf(item))),
  ];
  const apps = document.apps.map((app) => {
    const { routes, ports, scale } = kept.find(({ name }) => name === app.name) ?? {};
    const { autoscale: _, ...fixed } = app;
    return {
      ...(scale && isSameScale(scale.inFile, app) ? { ...fixed, ...scale.own } : app),
      routes: merge(app.routes, routes),
      ports: merge(app.ports, ports),
    };
  });
  return { ...document, apps };
}
