import { ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import {
  LISTED_OUTAGES,
  type RebootPlan,
  type RebootRequest,
  type RebootStep,
} from '../../../protocol/schemas/fleet/reboot.ts';
import type { OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { HostView } from '../../foundation/hosts/mesh-view.ts';
import { queryAllHosts } from '../../foundation/hosts/query-all-hosts.ts';
import { whySkipped } from './core/advance-reboot.ts';
import { readReboot } from './core/decisions.ts';
import type { RebootsDeps } from './deps.ts';
import { machineCall } from './serve-machine.ts';

/** Returns why the mesh cannot spare a member now. A mesh of one or two has no majority to keep. */
export function whyMeshIsBusy({ view, runningOperations }: RebootsDeps, isMember: boolean): Message | undefined {
  if (runningOperations.list((each): each is OperationRecord => each.kind === 'mesh-upgrade').length > 0)
    return msg('reboots.wait-mesh-upgrade');
  const [alive, total] = [view.aliveIds().length, view.memberIds().length];
  return isMember && total > 2 && 2 * (alive - 1) <= total ? msg('reboots.wait-majority', { alive, total }) : undefined;
}

/** Asks every host about its machine, and predicts the outages. @throws ShoalError not-found, conflict */
export async function planReboot(deps: RebootsDeps, request: RebootRequest): Promise<RebootPlan> {
  const { view, calls, records } = deps;
  const hosts = view.hosts().filter(({ hostId, name }) => [undefined, hostId, name].includes(request.host));
  if (hosts.length === 0) throw new ShoalError('not-found', msg('apps.host-not-found', { host: request.host ?? '' }));
  const { responses } = await queryAllHosts(view, (hostId) => calls.call(hostId, machineCall, {}));
  const machines = new Map(responses.map(({ hostId, response }) => [hostId, response]));
  const offline = view.hosts().flatMap(({ hostId, name, worker }) => (worker || machines.has(hostId) ? [] : name));
  if (offline.length > 0 && request.skipOffline !== true)
    throw new ShoalError('conflict', msg('reboots.offline', { hosts: offline }));
  const missed = new Set(
    readReboot(records)?.steps.flatMap(({ hostId, notRebooted }) => (notRebooted === 'window-closed' ? hostId : [])),
  );
  // Workers come last, so that they cannot hold up members. This host is the last member, because the user may be logged in to it.
  const rank = ({ hostId, worker }: HostView) =>
    (worker ? 4 : Number(hostId === deps.hostId)) + (missed.has(hostId) ? 0 : 2);
  const steps = hosts
    .sort((a, b) => rank(a) - rank(b))
    .map(({ hostId, name: hostName }): RebootStep => {
      const notRebooted = whySkipped(request, machines.get(hostId));
      return notRebooted ? { hostId, hostName, step: 'skipped', notRebooted } : { hostId, hostName, step: 'waiting' };
    });
  const wanted = steps.flatMap(({ hostId, step }) => (step === 'waiting' ? hostId : []));
  if (wanted.length === 0 && !steps.some(({ notRebooted }) => notRebooted === 'not-needed'))
    throw new ShoalError(
      'conflict',
      msg('reboots.no-host', { hosts: steps.slice(0, 10).map(({ hostName }) => hostName) }),
    );
  const blocker =
    wanted.length > 0 &&
    whyMeshIsBusy(
      deps,
      wanted.some((hostId) => view.isMember(hostId)),
    );
  if (blocker) throw new ShoalError('conflict', msg('reboots.must-wait', { what: blocker }));
  return { steps, outages: (await deps.rebootOutages(wanted, request.moveVolumes === true)).slice(0, LISTED_OUTAGES) };
}
