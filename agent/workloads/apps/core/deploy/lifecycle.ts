import { isAlive } from '../../../../../protocol/foundation/host-status.ts';
import { limits } from '../../../../../protocol/limits.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../../protocol/schemas/foundation/host.ts';
import type { AppOperationRecord } from '../../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../../protocol/schemas/workloads/version.ts';
import { endedOf } from '../../../../../protocol/workloads/ended-replicas.ts';
import { isReachable, type PlacedContainer } from '../../../../foundation/hosts/core/placed-container.ts';
import { healthyDeadlineOf } from '../../../placement/core/resolved-spec.ts';
import { knownFixOf } from '../../../runtime/core/known-fix.ts';
import { ELSEWHERE_MS, HEALTHY_DEADLINE_MS } from '../../../runtime/core/startup.ts';
import { duration } from '../rollout/rollout.ts';

/** A container with the status of its host. */
export type Reported = ContainerState & Pick<PlacedContainer, 'hostStatus'>;

interface Observed {
  readonly app: App;
  readonly deployment: Deployment;
  readonly version: Version | undefined;
  readonly operation: AppOperationRecord | undefined;
  readonly containers: readonly PlacedContainer[];
}

const isFirstDeploy = ({ reached = [], rollout }: Deployment): boolean => reached.length === 0 && rollout === undefined;

const hasGivenUp = ({ phase, reason }: PlacedContainer): boolean => phase === 'completed' && reason !== undefined;

/** Returns the containers of a Compose service's first deploy that are running and not ready yet. They may be importing data. */
export function firstStarts({
  deployment,
  version,
  containers,
}: Pick<Observed, 'deployment' | 'version'> & { readonly containers: readonly Reported[] }): Reported[] {
  if (version?.spec.compose !== true || !isFirstDeploy(deployment)) return [];
  const isStarting = (c: Reported) => !c.ready && (c.health !== 'none' || c.reason?.code === 'port-closed');
  return containers.filter(
    (c) => c.version === version.number && isReachable(c) && c.phase === 'running' && isStarting(c),
  );
}

/** Says that a container has missed its health deadline, and what it is waiting for. More time is advised only if no cause is known. */
export function lateMessage(container: ContainerState, deadlineMs: number): Message {
  const reason = container.reason ? fromDetail(container.reason) : msg('runtime.not-healthy-yet');
  const advice = knownFixOf(reason) ?? msg('apps.allow-longer-start');
  return msg('apps.not-ready-in-time', { name: container.name, deadline: duration(deadlineMs), reason, advice });
}

/**
 * Says why a first deploy need not wait for its deadline, if a container listens only on other ports than that of its route.
 * A deadline above the default is kept, because it says that the app starts slowly. For example, GitLab opens port 22 minutes before 80.
 */
export function wrongPortMessage({ name, wrongPort }: ContainerState, deadlineMs: number): Message | undefined {
  if (wrongPort === undefined || deadlineMs > HEALTHY_DEADLINE_MS) return undefined;
  const ports = wrongPort.open.map(String);
  return msg('health.wrong-port', {
    name,
    port: String(wrongPort.port),
    seconds: ELSEWHERE_MS / 1_000,
    listening: msg('health.listens-on', { ports }),
    advice: msg('problems.use-port', { ports }),
  });
}

const unhealthy = (container: PlacedContainer, reason: Message): PlacedContainer => ({
  ...container,
  reason: { code: 'container-unhealthy', ...toDetail(reason, 4_096) },
});

/** The first start of a Compose service is never interrupted. The deploy of its stack stops waiting instead. */
function failedAtFirstStart(c: PlacedContainer, isAwaited: boolean, version: Version | undefined, deadlineMs: number) {
  const reason = isAwaited && version?.spec.compose !== true && wrongPortMessage(c, deadlineMs);
  return reason ? [unhealthy(c, reason)] : [];
}

function failedLater(c: PlacedContainer, isAwaited: boolean, version: Version | undefined, deadlineMs: number) {
  if (c.isOverdue && (isAwaited || version?.spec.restartRules?.whenUnhealthy))
    return [unhealthy(c, lateMessage(c, deadlineMs))];
  return isAwaited && c.isLeftUnhealthy ? [c] : [];
}

/**
 * Checks whether a rollout may have stopped the leader of an app's replicas. The others can be unhealthy until they have elected a new
 * one, which says nothing about their version. The rollout waits for them, up to its progress deadline.
 */
const mayBeElecting = ({ rollout }: Deployment, version: Version | undefined): boolean =>
  rollout !== undefined && rollout.proven < rollout.open && (version?.spec.roles ?? []).some(({ shared }) => !shared);

/** Returns the containers to remove as failed: those that their hosts have discarded, and those for which an operation would wait in vain. */
export function failedContainers({ app, deployment, version, operation, containers }: Observed): PlacedContainer[] {
  const { healthyDeadlineMs = HEALTHY_DEADLINE_MS } = healthyDeadlineOf(app, deployment, deployment.version);
  return containers.flatMap((c) => {
    if (!isAlive(c.hostStatus)) return [];
    const isAwaited = c.operationId === operation?.id && c.version === deployment.version;
    if (c.phase === 'failed' || (isAwaited && hasGivenUp(c))) return c;
    if (c.phase !== 'running') return [];
    if (isFirstDeploy(deployment)) return failedAtFirstStart(c, isAwaited, version, healthyDeadlineMs);
    if (c.isLeftUnhealthy && mayBeElecting(deployment, version)) return [];
    return failedLater(c, isAwaited, version, healthyDeadlineMs);
  });
}

/** Returns a deployment's `ended` with the completed containers added, so that they stay ended without their hosts. */
export function observeEnded({
  app,
  deployment,
  version,
  operation,
  containers,
}: Observed): NonNullable<Deployment['ended']> {
  const { ended = [], rollout, replicas } = deployment;
  const isValid = (c: PlacedContainer) =>
    c.version !== deployment.version ||
    (c.specHash === version?.specHash && !(hasGivenUp(c) && c.operationId === operation?.id));
  const completed = containers.filter((c) => c.phase === 'completed' && isValid(c));
  const previous = rollout?.from.version ?? ended.findLast((each) => each.version !== deployment.version)?.version;
  // The replica count of a global app drops while a host is away.
  const max = app.mode === 'global' || rollout !== undefined ? limits.replicas : replicas;
  return [...new Set([previous ?? deployment.version, deployment.version])].flatMap((number) => {
    const merge = (known: readonly number[], isFailed: boolean) => {
      const added = completed.filter((c) => c.version === number && hasGivenUp(c) === isFailed).map((c) => c.replica);
      return [...new Set([...known, ...added])].sort((a, b) => a - b).slice(0, max);
    };
    const known = endedOf(deployment, number);
    const finished = merge(known.finished, false);
    const failed = merge(known.failed, true);
    return finished.length + failed.length === 0 ? [] : { version: number, finished, failed };
  });
}

/**
 * Lets the replicas of a version run again when a deployment changes to it.
 *
 * @param keepsFinished true for a request that names a version, as the undo of a stack's deploy does. It must not repeat an old migration.
 */
export function resetEnded(
  current: Deployment | undefined,
  version: number,
  keepsFinished: boolean,
): Pick<Deployment, 'ended'> {
  if (current?.ended === undefined || current.version === version) return {};
  const finished = keepsFinished ? endedOf(current, version).finished : [];
  return { ended: current.ended.map((each) => (each.version === version ? { version, finished, failed: [] } : each)) };
}
