import { isAlive } from '../../../../protocol/foundation/host-status.ts';
import {
  copyDetail,
  type Detail,
  fromDetail,
  type Message,
  msg,
  toDetail,
} from '../../../../protocol/messages/message.ts';
import type { Liveness } from '../../../../protocol/schemas/foundation/host.ts';
import type { OperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import type { ProxyReport } from '../../../../protocol/schemas/traffic/route-health.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import type { SkippedItem } from './proxy-state.ts';
import { appKeyOf, type RouteTable } from './route-table.ts';

const HOSTS_NAMED_MAX = 5;
/** An older operation gets no warning, because the proxies of today say nothing about it. */
const WARNS_FOR_MS = 10 * 60_000;
const ROLLOUTS = [
  'deploy',
  'upgrade',
  'restart',
  'rollback',
  'scale',
  'stack-deploy',
  'stack-rollback',
  'stack-fork',
  'stack-adopt',
];

/** The report of a live host's proxy. */
export interface HostReport extends ProxyReport {
  readonly host: string;
}

/** Returns the reports of the live hosts that have one. */
export const reportsOf = (
  hosts: readonly { name: string; status: Liveness; record?: { proxy?: ProxyReport } | undefined }[],
): HostReport[] =>
  hosts.flatMap(({ name, status, record }) =>
    isAlive(status) && record?.proxy ? { ...record.proxy, host: name } : [],
  );

/** Says what a proxy does without. Returns undefined if that is part of a route that no longer exists. */
export function describeSkipped(
  { kind, id, address = '', reason }: SkippedItem,
  route: RouteRecord | undefined,
  host: string,
): Message | undefined {
  if (kind === 'certificate') return msg('ingress.certificate-skipped', { host, name: id, reason });
  if (route === undefined) return undefined;
  const params = { host, route: formatRoute(route), app: appKeyOf(route), reason };
  return kind === 'route'
    ? msg('ingress.route-skipped', params)
    : msg('ingress.endpoint-skipped', { ...params, address });
}

/** Indexes the reports of all hosts by route. */
export function routeFindings(reports: readonly HostReport[]) {
  const failing = Map.groupBy(
    reports.flatMap(({ host, failing = [] }) => failing.map((each) => ({ ...each, host }))),
    ({ id }) => id,
  );
  const skipped = new Map(
    reports.flatMap(({ skipped = [] }) => skipped.map((each) => [`${each.kind} ${each.id}`, each])),
  );
  const skippedOf = (kind: SkippedItem['kind'], id: string): Detail | undefined => {
    const found = skipped.get(`${kind} ${id}`);
    return found && copyDetail(found);
  };
  return {
    /** Returns why a route fails most requests, if it does. */
    problemOf(route: RouteRecord): Detail | undefined {
      const all = failing.get(route.id) ?? [];
      const notLoaded = skippedOf('route', route.id);
      const [first] = all;
      if (notLoaded !== undefined || first === undefined) return notLoaded;
      const names = all.map(({ host }) => host).sort();
      const hosts = names.length > HOSTS_NAMED_MAX ? [...names.slice(0, HOSTS_NAMED_MAX), '…'] : names;
      const params = { route: formatRoute(route), app: appKeyOf(route), hosts, reason: fromDetail(first) };
      return toDetail(msg('health.route-failing', params), 1_024);
    },
    skippedEndpointOf: ({ id }: RouteRecord) => skippedOf('endpoint', id),
  };
}

/** Names the hosts whose proxy is out of date, if an operation has just changed the replicas behind an HTTP route. */
export function rolloutWarnings(
  operation: OperationRecord,
  { served }: RouteTable,
  reports: readonly HostReport[],
  nowMs: number,
): Message[] {
  if (!isRecentRollout(operation, nowMs)) return [];
  const all = reports.flatMap(({ host, problem }) =>
    problem === undefined ? [] : msg('health.proxy-out-of-date', { host, reason: fromDetail(problem) }),
  );
  const isChanged = ({ protocol, stack, app }: RouteRecord) =>
    (protocol === 'http' || protocol === 'tls') &&
    'stack' in operation &&
    operation.stack === stack &&
    (!('app' in operation) || operation.app === app);
  if (all.length === 0 || !served.some(isChanged)) return [];
  const count = all.length - HOSTS_NAMED_MAX;
  return count > 0 ? [...all.slice(0, HOSTS_NAMED_MAX), msg('health.more-proxies-out-of-date', { count })] : all;
}

/** Checks whether an operation has replaced containers so recently that the state of today says something about it. */
export const isRecentRollout = ({ state, kind, finishedAt = '' }: OperationRecord, nowMs: number): boolean =>
  state === 'succeeded' && ROLLOUTS.includes(kind) && !(nowMs - Date.parse(finishedAt) > WARNS_FOR_MS);
