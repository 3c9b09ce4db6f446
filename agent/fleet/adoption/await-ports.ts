import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { AdoptedProject, AppPort } from '../../../protocol/schemas/fleet/adoption.ts';
import { formatDuration } from '../../../protocol/units.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import { type ChangeSet, publishedPortsOf } from '../../stacks/deploys/core/change-set.ts';
import { describeListening } from '../../workloads/runtime/core/describe-listening.ts';
import { HEALTHY_DEADLINE_MS } from '../../workloads/runtime/core/startup.ts';
import type { AdoptionDeps } from './deps.ts';

const POLL_MS = 250;

/** Keeps the ports that the new apps publish. Others can differ from start to start, as those of Erlang and of JMX do. */
export const onlyPublished = (changes: ChangeSet, ports: readonly AppPort[]): AppPort[] =>
  ports.filter(({ app, port }) => publishedPortsOf(changes, app).includes(port));

/**
 * Waits until the new containers listen on each port on which the old ones did.
 *
 * @throws ShoalError container-unhealthy if a port is still closed at the health deadline, which counts from the last start
 */
export async function awaitPorts(
  { view, hostCalls, clock }: AdoptionDeps,
  step: StepScope,
  { stack, project }: AdoptedProject,
  { options }: ChangeSet,
  ports: readonly AppPort[],
): Promise<void> {
  const [firstPort] = ports;
  if (firstPort === undefined) return;
  const deadlineMs = options?.healthyDeadlineMs ?? HEALTHY_DEADLINE_MS;
  const containersOf = ({ app }: AppPort) => view.containersOf(stack, app);
  const agesMs = ports.flatMap(containersOf).map(({ startedAt }) => (startedAt ? elapsedMs(clock, startedAt) : 0));
  const dueMs = clock.monotonicMs() + deadlineMs - Math.min(deadlineMs, ...agesMs);
  let closed = ports;
  const haveOpened = async () => {
    const found = await hostCalls.listeningPorts([...new Set(closed.flatMap(containersOf))]);
    const listeningOf = (each: AppPort) => containersOf(each).flatMap(({ id }) => found.get(id) ?? []);
    closed = closed.filter((each) => !listeningOf(each).some((listening) => listening.ports.includes(each.port)));
    const [first] = closed;
    if (first === undefined || clock.monotonicMs() < dueMs) return first === undefined;
    const { app, port } = first;
    const listening = describeListening(port, listeningOf(first)[0]);
    const params = { app, project, port: String(port), duration: formatDuration(deadlineMs), listening };
    throw new ShoalError('container-unhealthy', msg('adoption.port-closed', params));
  };
  const what = () => {
    const { app, port } = closed[0] ?? firstPort;
    return msg('adoption.waiting-for-port', { app, port: String(port) });
  };
  await step.wait(what, haveOpened, { timeoutMs: 2 * deadlineMs, intervalMs: POLL_MS });
}
