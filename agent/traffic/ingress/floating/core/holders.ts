import { fromDetail, type Message, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import type { FloatingAddress, FloatingRecord } from '../../../../../protocol/schemas/traffic/floating.ts';
import type { RouteRecord } from '../../../../../protocol/schemas/traffic/route.ts';
import { type Allocation, protectedPortsOf } from './allocation.ts';

const HOST_PROBLEMS_MAX = 3;

/** What one host holds, and what it is configured to hold. */
interface HostReport {
  readonly name: string;
  readonly held: readonly string[];
  readonly wanted: readonly { readonly address: string; readonly problem?: Parameters<typeof fromDetail>[0] }[];
}

/** Says who holds each address. keepalived outlives the agent, so a host that is missing from the reports may be the holder. */
export function describeAddresses(
  { served, lost }: Allocation,
  routes: readonly RouteRecord[],
  { reports, missing }: { readonly reports: readonly HostReport[]; readonly missing: readonly { isDown: boolean }[] },
): FloatingAddress[] {
  const itemOf = ({ appUid: _, ...record }: FloatingRecord, problems: readonly Message[]) => ({
    ...record,
    problems: problems.map((problem) => toDetail(problem, 1_024)),
  });
  const describe = (record: FloatingRecord): FloatingAddress => {
    const { address } = record;
    const holders = reports.flatMap(({ name, held }) => (held.includes(address) ? name : [])).sort();
    const candidates = reports.flatMap(({ name, wanted }) =>
      wanted.flatMap((each) => (each.address === address ? { name, problem: each.problem } : [])),
    );
    const standbys = candidates.flatMap(({ name, problem }) => (problem || holders.includes(name) ? [] : name)).sort();
    // A healthy standby takes the address unless it hears a holder.
    const mayHaveSilentHolder = missing.some(({ isDown }) => !isDown || standbys.length > 0);
    const state = stateOf(holders.length, mayHaveSilentHolder);
    const whyUnheld =
      record.stack === undefined && candidates.length === 0
        ? msg('floating.no-ingress-host', { address })
        : msg('floating.unheld', { address });
    const problems = [
      ...(state === 'unheld' ? [whyUnheld] : []),
      ...(state === 'duplicate' ? [msg('floating.duplicate', { address, hosts: holders })] : []),
      ...protectedPortsOf(record, routes).map(({ targetPort: port }) =>
        msg('floating.port-protected', { address, port }),
      ),
      ...candidates
        .flatMap(({ name: host, problem }) =>
          problem ? msg('floating.host-problem', { host, address, reason: fromDetail(problem) }) : [],
        )
        .slice(0, HOST_PROBLEMS_MAX),
    ];
    return { ...itemOf(record, problems), state, holders, standbys };
  };
  const describeLost = (record: FloatingRecord): FloatingAddress => ({
    ...itemOf(record, [msg('floating.conflict', { address: record.address })]),
    state: 'conflict',
    holders: [],
    standbys: [],
  });
  return [...served.map(describe), ...lost.map(describeLost)];
}

function stateOf(holderCount: number, mayHaveSilentHolder: boolean): 'duplicate' | 'held' | 'unknown' | 'unheld' {
  if (holderCount > 1) return 'duplicate';
  if (holderCount === 1) return 'held';
  return mayHaveSilentHolder ? 'unknown' : 'unheld';
}
