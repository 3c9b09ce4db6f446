import { ShoalError } from '../../../protocol/errors.ts';
import { isDead, isDown } from '../../../protocol/foundation/host-status.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import { isJob } from '../../../protocol/workloads/run-state.ts';
import { isStoppedByUser, stoppedOf } from '../../../protocol/workloads/stopped-replicas.ts';
import type { CommandResult } from '../../foundation/catalog/api.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { isGone, isReachable } from '../../foundation/hosts/core/placed-container.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { pause } from '../../foundation/lib/pause.ts';
import type { RuntimeServices } from '../runtime/index.ts';
import { appRecords } from './records.ts';

/** How long a stop or a start waits for the steward to store it. It has taken effect on the host by then, and is stored later. */
const STORE_WAIT_MS = 3_000;
const RECHECK_MS = 50;

type Deps = HostsServices & CatalogServices & Pick<RuntimeServices, 'hostCalls'> & { readonly clock: Clock };

/**
 * Sends a user's command to the host of a container.
 *
 * @throws ShoalError not-found, host-unreachable, or what the host throws
 */
export async function powerContainer(
  deps: Deps,
  { stack, app, containerId, action, signal: killSignal }: CommandOf<'container.power'>,
  signal: AbortSignal,
): Promise<CommandResult> {
  const { hostsApi, hostCalls, view } = deps;
  const container = hostsApi.container(containerId);
  if (container === undefined || container.stack !== stack || container.app !== app) {
    const params = { app: `${stack}/${app}`, container: containerId };
    throw new ShoalError('not-found', msg('runtime.container-not-in-app', params));
  }
  if (isDown(container.hostStatus)) {
    const code = isDead(container.hostStatus) ? 'runtime.host-dead' : 'runtime.host-left';
    throw new ShoalError('host-unreachable', msg(code, { host: container.hostName }));
  }
  await hostCalls.power(container.hostId, container.id, action, { killSignal, signal });
  if (action !== 'kill' && action !== 'remove') await applyToReplica(deps, container, action === 'stop', signal);
  const body = view.container(containerId) ?? { ...container, phase: 'removing' };
  return { body, isNew: false, replayed: false };
}

/**
 * Waits until the deployment stores a stop or a start, so that it survives the loss of the host. A replica that is moving has a second
 * container, which gets the same command.
 */
async function applyToReplica(deps: Deps, container: Container, isStop: boolean, signal: AbortSignal): Promise<void> {
  const { catalog, view, hostCalls, clock } = deps;
  const { stack, app: name, appUid, cluster, version, replica } = container;
  const told = new Set([container.id]);
  const deadlineMs = clock.monotonicMs() + STORE_WAIT_MS;
  do {
    const app = catalog.get(appRecords.key(stack, name))?.value;
    const deployment = app?.deployments.find((each) => each.cluster === cluster);
    if (app?.uid !== appUid || isJob(app) || deployment === undefined || container.phase === 'completed') return;
    if (version !== deployment.version && version !== deployment.rollout?.from.version) return;
    const twins = view
      .containersOf(stack, name)
      .filter((c) => c.appUid === appUid && c.cluster === cluster && c.version === version && c.replica === replica)
      .filter((c) => !told.has(c.id) && !isGone(c) && isReachable(c) && isStoppedByUser(c) !== isStop);
    for (const { id } of twins) told.add(id);
    // One of them may have been removed by now.
    await Promise.allSettled(twins.map((c) => hostCalls.power(c.hostId, c.id, isStop ? 'stop' : 'start', { signal })));
    if (stoppedOf(deployment, version).includes(replica) === isStop) return;
  } while (clock.monotonicMs() < deadlineMs && (await pause(clock, RECHECK_MS, signal)));
}
