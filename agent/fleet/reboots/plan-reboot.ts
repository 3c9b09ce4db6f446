import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { PlannedHost } from '../../../protocol/schemas/fleet/reboot.ts';
import { LISTED_OUTAGES, type RebootPlan, type RebootRequest } from '../../../protocol/schemas/fleet/reboot.ts';
import { operationRecords } from '../../foundation/catalog/records.ts';
import type { HostView } from '../../foundation/hosts/mesh-view.ts';
import { queryAllHosts } from '../../foundation/hosts/query-all-hosts.ts';
import { compareText } from '../../foundation/lib/core/order.ts';
import { runningOperationsOf } from '../../foundation/operations/core/locks.ts';
import { findStep } from '../../foundation/operations/core/steps.ts';
import type { RebootRun } from './core/reboot-run.ts';
import { missedHosts, reboot, stepOf, whySkipped } from './core/reboot-run.ts';
import type { RebootsDeps } from './deps.ts';
import { machineCall } from './serve-machine.ts';

/** Returns why the mesh cannot spare a member now. A mesh of one or two has no majority to keep. */
export function whyMeshIsBusy({ view, records }: RebootsDeps, isMember: boolean): Message | undefined {
  if (runningOperationsOf(records).some(({ kind }) => kind === 'mesh-upgrade')) return msg('reboots.wait-mesh-upgrade');
  const alive = view.aliveIds().length;
  const total = view.memberIds().length;
  return isMember && total > 2 && 2 * (alive - 1) <= total ? msg('reboots.wait-majority', { alive, total }) : undefined;
}

/**
 * Asks every host about its machine, and predicts the outages.
 *
 * @param only limits the run to these hosts
 * @throws ShoalError not-found, conflict
 */
export async function planReboot(
  deps: RebootsDeps,
  request: RebootRequest,
  only?: readonly HostId[],
): Promise<RebootPlan> {
  const { view, calls, records } = deps;
  const hosts = view
    .hosts()
    .filter(({ hostId, name }) => [undefined, hostId, name].includes(request.host) && (only?.includes(hostId) ?? true));
  if (hosts.length === 0) throw new ShoalError('not-found', msg('apps.host-not-found', { host: request.host ?? '' }));
  const { responses } = await queryAllHosts(view, (hostId) => calls.call(hostId, machineCall, {}));
  const machines = new Map(responses.map(({ hostId, response }) => [hostId, response]));
  const offline = view.hosts().flatMap(({ hostId, name, worker }) => (worker || machines.has(hostId) ? [] : name));
  if (offline.length > 0 && request.skipOffline !== true)
    throw new ShoalError('conflict', msg('reboots.offline', { hosts: offline }));
  const runs = records
    .list(operationRecords.prefix())
    .map(({ value }) => value)
    .filter(reboot.is);
  const [latest] = runs.sort((a, b) => compareText(b.id, a.id));
  const missed = new Set(latest && missedHosts(latest));
  // Workers come last, so that they cannot hold up members. This host is the last member, because the user may be logged in to it.
  const rank = ({ hostId }: HostView) =>
    (deps.view.abilitiesOf(hostId).isExpectedOnline ? Number(hostId === deps.hostId) : 4) +
    (missed.has(hostId) ? 0 : 2);
  const planned = hosts
    .sort((a, b) => rank(a) - rank(b))
    .map(({ hostId, name: hostName }): PlannedHost => {
      const notRebooted = whySkipped(request, machines.get(hostId));
      return { hostId, hostName, ...(notRebooted && { notRebooted }) };
    });
  const wanted = planned.flatMap(({ hostId, notRebooted }) => (notRebooted ? [] : hostId));
  if (wanted.length === 0 && !planned.some(({ notRebooted }) => notRebooted === 'not-needed'))
    throw new ShoalError(
      'conflict',
      msg('reboots.no-host', { hosts: planned.slice(0, 10).map(({ hostName }) => hostName) }),
    );
  const blocker =
    wanted.length > 0 &&
    whyMeshIsBusy(
      deps,
      wanted.some((hostId) => view.isMember(hostId)),
    );
  if (blocker) throw new ShoalError('conflict', msg('reboots.must-wait', { what: blocker }));
  return {
    hosts: planned,
    outages: (await deps.rebootOutages(wanted, request.moveVolumes === true)).slice(0, LISTED_OUTAGES),
  };
}

/** Plans a run for the hosts that an earlier one has not finished. @throws ShoalError conflict */
export async function planRetry(deps: RebootsDeps, { input, steps }: RebootRun): Promise<CommandOf<'reboot.start'>> {
  const { hosts, outages, window: _window, ...options } = input;
  const left = hosts.filter((host) => !host.skip && findStep(steps, stepOf(host))?.state !== 'done');
  const ids = left.flatMap(({ id }) => (deps.view.isHost(id) ? id : []));
  if (ids.length === 0) throw new ShoalError('conflict', msg('reboots.nothing-left'));
  const skipOffline = hosts.some(({ id, skip }) => skip === 'offline' && deps.view.isMember(id));
  const plan = await planReboot(deps, { ...options, skipOffline }, ids);
  const apps = plan.outages.flatMap(({ app }) => (outages.some((known) => known.app === app) ? [] : app));
  if (apps.length > 0) throw new ShoalError('conflict', msg('reboots.new-outages', { apps: apps.slice(0, 10) }));
  return { kind: 'reboot.start', ...options, ...plan };
}
