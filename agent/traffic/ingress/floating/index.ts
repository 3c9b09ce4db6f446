import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { parseRules } from '../../../../protocol/foundation/constraints.ts';
import { fitsConstraint } from '../../../../protocol/foundation/fits-constraint.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { detailOf } from '../../../../protocol/schemas/foundation/message.ts';
import type { FloatingAddress, FloatingAddresses } from '../../../../protocol/schemas/traffic/floating.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { commandCheck, commandHandler } from '../../../foundation/catalog/extension-points.ts';
import { problemCheck } from '../../../foundation/hosts/extension-points.ts';
import { membersOf, queryAllHosts } from '../../../foundation/hosts/query-all-hosts.ts';
import { outsidePauseRecord } from '../../../foundation/hosts/records.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { Emitter } from '../../../foundation/lib/emitter.ts';
import type { Implementations } from '../../../foundation/lib/extensions.ts';
import { defineCall, NoFields, QUERY_MS } from '../../../foundation/mesh/define-call.ts';
import { deleteOrphans } from '../../../workloads/apps/delete-orphans.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { checkOf } from '../../network/core/network-checks.ts';
import { networkCheck, networkExtension } from '../../network/extension-points.ts';
import type { NetworkAdapters } from '../../network/index.ts';
import type { IngressModuleDeps, IngressServices } from '../index.ts';
import { ingressSettingsRecord } from '../records.ts';
import type { FloatingApi } from './api.ts';
import { floatingCommands, floatingRangeResource } from './commands.ts';
import { type Allocation, readAllocation } from './core/allocation.ts';
import { describeAddresses } from './core/holders.ts';
import { parseRange, whyOverlapping, whyUnfit } from './core/range.ts';
import { floatingRules } from './floating-rules.ts';
import { findFloatingProblems } from './problems.ts';
import { floatingFailureRecords, floatingRangeRecord, floatingRecords } from './records.ts';
import { reportFailures } from './report-failures.ts';
import { floatingRoutes } from './routes.ts';

export const floatingModule = {
  resources: [floatingRangeResource],
  records: [floatingRecords, floatingFailureRecords],
  commands: floatingCommands,
  routes: [floatingRoutes],
  adds: {
    problemCheck,
    rangeIsFree: commandCheck('network.create'),
    putRange: commandHandler('floating-range.put'),
    floatingRules: networkExtension,
    addressChecks: networkCheck,
  },
};

type FloatingDeps = IngressModuleDeps & NetworkAdapters & Pick<IngressServices, 'routeTable'>;

const Address = Type.String({ maxLength: 64 });
const Addresses = Type.Unsafe<readonly string[]>(Type.Array(Address, { maxItems: 4_096 }));
const statusCall = defineCall('ingress.floating', {
  request: NoFields,
  timeoutMs: QUERY_MS,
  response: Type.Object({
    addresses: Addresses,
    routers: Addresses,
    held: Addresses,
    wanted: Type.Array(Type.Object({ address: Address, problem: Type.Optional(detailOf(512)) }), { maxItems: 256 }),
  }),
});

/** A mesh without floating addresses does not wait for the record of their range. */
const UNUSED: Allocation = { range: undefined, served: [], lost: [] };

function refuseRange(code: 'invalid-request' | 'conflict', pointer: string, detail: Message | undefined): void {
  if (detail !== undefined) throw new ShoalError(code, detail, { fieldErrors: [{ pointer, detail }] });
}

/** Creates the services that allocate floating addresses, pass them to the network service, and report their holders. */
export function createFloatingModule(deps: FloatingDeps) {
  const { catalog, view, calls, runner, network, dataplane } = deps;
  const records = catalogViewOf(catalog);
  const changed = new Emitter();
  let cached: Allocation | undefined;
  const allocation = () => (cached ??= readAllocation(records));
  const isUsed = () => catalog.keys(floatingRecords.prefix()).length > 0;
  const keysOfApp = (appKey: string): string[] => {
    const key = floatingRecords.prefix() + appKey.slice(appRecords.prefix().length);
    return catalog.record(key)?.deleted === false ? [key] : [];
  };
  const affects = (key: string) =>
    appRecords.owns(key)
      ? keysOfApp(key).length > 0
      : [floatingRecords, floatingRangeRecord, outsidePauseRecord].some((kind) => kind.owns(key));
  catalog.onChange((keys) => {
    if (!keys.some(affects)) return;
    cached = undefined;
    changed.emit();
    network.wake();
  });
  deps.hostChanges.status.on((hostId) => hostId === deps.hostId && isUsed() && network.wake());
  deleteOrphans(deps, {
    name: 'orphan-floating-addresses',
    records: floatingRecords,
    keysOfApp,
    stewardKey: () => ingressSettingsRecord.key(),
    isTaken(key) {
      const orphan = floatingRecords.owns(key) ? catalog.get(key)?.value : undefined;
      return allocation().served.some(({ address }) => address === orphan?.address);
    },
  });
  reportFailures(deps, changed, floatingAddresses);

  calls.serve(statusCall, async () => {
    if (deps.tunnelPort === undefined) return { addresses: [], routers: [], held: [], wanted: [] };
    const { wanted, ...status } = await dataplane.floatingStatus(deadlineAfter(QUERY_MS));
    return {
      ...status,
      wanted: wanted.map(({ address, problem }) => ({ address, ...(problem && { problem: toDetail(problem, 512) }) })),
    };
  });
  const askHosts = async () => {
    const ask = queryAllHosts(membersOf(view), async (id, name) => ({
      ...(await calls.call(id, statusCall, {})),
      id,
      name,
    }));
    const { responses, missing } = await ask;
    return {
      reports: responses.map(({ response }) => response),
      missing: missing.map(({ hostId }) => ({ isDown: !view.aliveIds().includes(hostId) })),
    };
  };
  async function floatingAddresses(): Promise<FloatingAddresses> {
    const current = allocation();
    const hosts = current.served.length > 0 ? await askHosts() : { reports: [], missing: [] };
    const items = describeAddresses(current, deps.routeTable().served, hosts);
    return { ...(current.range && { range: current.range }), items };
  }

  const api: FloatingApi = { floatingAddresses };
  const ingressAddress = () => allocation().served.find(({ app }) => app === undefined)?.address;
  const adds: Implementations<typeof floatingModule.adds> = {
    problemCheck: (state) => findFloatingProblems(state, deps.routeTable().served),
    rangeIsFree: ({ macvlan }) =>
      refuseRange('conflict', '/macvlan/range', macvlan && whyOverlapping(allocation().range, macvlan.range)),
    putRange: async (command, context) => {
      const range = parseRange(command.range);
      const selector = parseRules(command.selector);
      const hosts = (await askHosts()).reports.map((report) => ({
        ...report,
        isSelected: selector.every((each) => fitsConstraint(view.host(report.id)?.labels ?? {}, each)),
      }));
      // A host that does not respond still has the addresses that it advertises.
      const advertised = view.members().map(({ hostId, name }) => {
        const routers = view.addressesOf(hostId).flatMap((multiaddr) => multiaddr.split('/')[2] ?? []);
        return { name, addresses: [], routers, isSelected: false };
      });
      refuseRange('invalid-request', '/range', range && whyUnfit(range, [...hosts, ...advertised]));
      return runner.submit(command, context);
    },
    floatingRules: floatingRules({ ...deps, records, allocation: () => (isUsed() ? allocation() : UNUSED) }),
    addressChecks: async () =>
      (await floatingAddresses()).items.flatMap((item) => checksOf(item, view.nameOf(deps.hostId))),
  };
  return { services: { floatingAddresses, ingressAddress }, api, adds };
}

export type FloatingServices = ReturnType<typeof createFloatingModule>['services'];

function checksOf({ address, problems, holders: [host] }: FloatingAddress, self: string) {
  if (problems.length > 0) return problems.map((problem) => checkOf('route', self, false, fromDetail(problem)));
  const message = host ? msg('floating.check-ok', { address, host }) : msg('floating.check-unknown', { address });
  return [checkOf('route', self, true, message)];
}
