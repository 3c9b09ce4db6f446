import { parseRules } from '../../../../../protocol/foundation/constraints.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { TypeOf } from '../../../../../protocol/resources/resource.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import type {
  FloatingPort,
  FloatingRange,
  FloatingRecord,
  floatingRange,
} from '../../../../../protocol/schemas/traffic/floating.ts';
import { DEFAULT_NETWORK_RANGE } from '../../../../../protocol/schemas/traffic/network.ts';
import type { RouteRecord } from '../../../../../protocol/schemas/traffic/route.ts';
import { ifReadable, requireReadable } from '../../../../foundation/catalog/core/reading.ts';
import type { Refused } from '../../../../foundation/catalog/core/verdict.ts';
import {
  type CatalogView,
  refuse,
  refuseField,
  timestamp,
  type Verdict,
} from '../../../../foundation/catalog/core/verdict.ts';
import { networkSettingsRecord } from '../../../../foundation/hosts/records.ts';
import type { Context } from '../../../../foundation/lib/core/context.ts';
import { hash64 } from '../../../../foundation/lib/core/hash.ts';
import { compareText } from '../../../../foundation/lib/core/order.ts';
import { activeApp } from '../../../../workloads/apps/core/apps.ts';
import { forkOf, previewParentOf } from '../../../../workloads/apps/core/stacks.ts';
import { appRecords } from '../../../../workloads/apps/records.ts';
import { networkRecords } from '../../../network/records.ts';
import { isProtectedPort } from '../../core/bypasses.ts';
import { refuseSelector } from '../../core/refuse-ingress.ts';
import { hasNetwork } from '../../core/route-decisions.ts';
import { readRouteTable } from '../../core/route-table.ts';
import { floatingRangeRecord, floatingRecords, type Owner } from '../records.ts';
import { addressesOfRange, parseRange, whyOverlapping } from './range.ts';

/** The floating addresses of the ingress and of existing apps. Members with the same catalog have the same allocation. */
export interface Allocation {
  readonly range: FloatingRange | undefined;
  readonly served: readonly FloatingRecord[];
  /** After a partition: those whose address an older record has, or that are outside the range. */
  readonly lost: readonly FloatingRecord[];
}

export function readAllocation(view: CatalogView): Allocation {
  const stored = view.get(floatingRangeRecord.key());
  const parsed = stored && parseRange(stored.range);
  const range = parsed && { ...parsed, selector: parseRules(stored.selector) };
  const free = new Set(addressesOfRange(range));
  const records = view
    .listReadable(floatingRecords.prefix())
    .map(({ value }) => value)
    .filter(
      ({ stack, app = '', appUid }) =>
        !stack || ifReadable(() => view.get(appRecords.key(stack, app))?.uid === appUid, true),
    )
    .sort((a, b) => compareText(a.createdAt, b.createdAt));
  const { served = [], lost = [] } = Object.groupBy(records, ({ address }) =>
    free.delete(address) ? 'served' : 'lost',
  );
  return { range, served, lost };
}

/** Returns the ports that are not served, because they would bypass the access policy of a route. */
export const protectedPortsOf = (
  { stack = '', app = '', ports }: FloatingRecord,
  routes: readonly RouteRecord[],
): FloatingPort[] =>
  ports.filter(({ protocol, targetPort }) => protocol === 'tcp' && isProtectedPort(routes, { stack, app, targetPort }));

const write = (key: string, value?: object): Verdict => ({
  ok: true,
  writes: [{ key, value }],
  body: value ?? {},
  primaryKey: key,
});

/** Checks a new range. The member that took the request has checked it against the LANs of the hosts. */
export function refuseNewRange(
  { range: text, selector }: TypeOf<typeof floatingRange, 'values'>,
  view: CatalogView,
): Refused | undefined {
  const parsed = parseRange(text);
  if (parsed === undefined)
    return refuseField('invalid-request', '/range', msg('floating.range-invalid', { range: text }));
  const [overlap] = [
    view.get(networkSettingsRecord.key())?.range ?? DEFAULT_NETWORK_RANGE,
    ...view.list(networkRecords.prefix()).flatMap(({ value }) => value.macvlan?.range ?? []),
  ].flatMap((other) => whyOverlapping(parsed, other) ?? []);
  if (overlap !== undefined) return refuseField('conflict', '/range', overlap);
  const addresses = addressesOfRange(parsed);
  const outside = readAllocation(view).served.find(({ address }) => !addresses.includes(address));
  if (outside) return refuseField('conflict', '/range', msg('floating.range-in-use', { address: outside.address }));
  return refuseSelector(selector);
}

/** Refuses to remove the range while one of its addresses is in use. */
export function refuseNoRange(view: CatalogView): Refused | undefined {
  const [used] = readAllocation(view).served;
  return used && refuse('conflict', msg('floating.range-in-use', { address: used.address }));
}

/** Gives the ingress or an app the requested address, or else the one that it has, or else a free one. */
export function takeAddress(
  wanted: Omit<FloatingRecord, 'address' | 'createdAt'>,
  requested: string | undefined,
  view: CatalogView,
  context: Context,
): Verdict {
  requireReadable(view, floatingRecords);
  const { range, served } = readAllocation(view);
  if (range === undefined) return refuse('conflict', msg('floating.no-range'));
  const key = floatingRecords.key(wanted);
  const before = served.find((record) => floatingRecords.key(record) === key);
  const taken = new Set(served.flatMap((record) => (record === before ? [] : record.address)));
  const free = addressesOfRange(range).filter((address) => !taken.has(address));
  // The lowest free address would collide whenever both sides of a partition take one.
  const address = requested ?? before?.address ?? free[hash64(key).low % free.length];
  if (address === undefined) return refuse('quota-exceeded', msg('floating.range-full'));
  if (!free.includes(address))
    return refuseField(
      'conflict',
      '/address',
      msg('floating.not-free', { address, first: range.first, last: range.last }),
    );
  const record = { ...wanted, address, createdAt: address === before?.address ? before.createdAt : timestamp(context) };
  const [guarded] = protectedPortsOf(record, readRouteTable(view).served);
  if (guarded === undefined) return write(key, record);
  return refuseField('conflict', '/ports', msg('floating.port-protected', { address, port: guarded.targetPort }));
}

export function takeForApp(command: CommandOf<'floating-app.put'>, view: CatalogView, context: Context): Verdict {
  const { stack, app, ports, address } = command;
  const found = activeApp(view, stack, app);
  if (!found.ok) return found;
  if (forkOf(view, stack) || previewParentOf(view, stack)) return refuse('forbidden', msg('floating.confined'));
  if (!hasNetwork(view, found.app))
    return refuse('conflict', msg('ingress.app-without-network', { app: `${stack}/${app}` }));
  const port = ports.map((each) => `${each.protocol}/${each.port}`).find((each, at, all) => all.indexOf(each) < at);
  if (port !== undefined) return refuseField('invalid-request', '/ports', msg('floating.port-repeated', { port }));
  return takeAddress({ stack, app, appUid: found.app.uid, ports }, address, view, context);
}

export function releaseAddress(owner: Owner, view: CatalogView): Verdict {
  const key = floatingRecords.key(owner);
  return view.get(key) === undefined ? refuse('not-found', msg('floating.not-found')) : write(key);
}
