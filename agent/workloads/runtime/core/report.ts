import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import { replicaLimitsOf, replicaReservationOf } from '../../../../protocol/workloads/replica-resources.ts';
import {
  type ContainerIdentity,
  type Lifecycle,
  type ManagedContainer,
  type Reason,
  type Running,
  restartsWhenUnhealthy,
} from './container.ts';
import { describeExit } from './exits.ts';
import { withLastCheck } from './health.ts';

/** The `maxLength` of `reason.detail` in the host record. */
const DETAIL_MAX = 4_096;

/** Converts a container to its entry in the host record. A failed or completed container reserves no memory, CPU or ports. */
export function report(c: ManagedContainer): ContainerState {
  const { identity, lifecycle } = c;
  const reason = statusReason(c);
  const running = lifecycle.phase === 'running' && lifecycle.isPaused !== true ? lifecycle : undefined;
  return {
    ...described(identity),
    ...(c.isFreed ? {} : held(identity)),
    ...('engineId' in lifecycle && lifecycle.engineId !== undefined ? { engineId: lifecycle.engineId } : {}),
    phase: visiblePhase(lifecycle),
    wanted: c.wantedAfterBoot ?? c.wanted,
    ...(c.suspendedAtMs !== undefined && { suspendedAt: new Date(c.suspendedAtMs).toISOString() }),
    health: running?.health ?? 'none',
    ready: running?.isReady === true,
    restarts: c.restarts,
    ...(c.attempts > 0 && { attempts: c.attempts }),
    ...(running?.isOverdue === true && !c.hasBeenReady && { isOverdue: true }),
    ...(running?.health === 'unhealthy' && isLeftUnhealthy(c) && { isLeftUnhealthy: true }),
    ...(c.lastExit !== undefined && lifecycle.phase !== 'running' ? { exitCode: c.lastExit.code } : {}),
    ...(c.lastCrash && {
      lastCrash: { at: new Date(c.lastCrash.atMs).toISOString(), ...toDetail(c.lastCrash.detail, 256) },
    }),
    ...(reason === undefined ? {} : { reason: { code: reason.code, ...toDetail(reason.detail, DETAIL_MAX) } }),
    ...(lifecycle.phase === 'pulling' ? { pull: lifecycle.progress } : {}),
    ...(lifecycle.phase === 'running' ? { startedAt: new Date(lifecycle.startedAtMs).toISOString() } : {}),
  };
}

const described = (identity: ContainerIdentity) => ({
  id: identity.containerId,
  name: identity.name,
  stack: identity.stack,
  app: identity.app,
  appUid: identity.appUid,
  cluster: identity.cluster,
  version: identity.version,
  replica: identity.replica,
  specHash: identity.specHash,
  operationId: identity.operationId,
  image: identity.spec.image,
  ...(identity.spec.resolvedImage === undefined ? {} : { resolvedImage: identity.spec.resolvedImage }),
  ...(identity.spec.networkMode === undefined ? {} : { networkMode: identity.spec.networkMode }),
  ...(identity.spec.networks === undefined ? {} : { networks: identity.spec.networks }),
  ...(identity.spec.hostname === undefined ? {} : { hostname: identity.spec.hostname }),
  ...(identity.spec.priority === undefined ? {} : { priority: identity.spec.priority }),
  memoryBytes: 0,
  cpuMilli: 0,
  ports: [],
  createdAt: new Date(identity.createdAtMs).toISOString(),
});

function held({ spec, ports }: ContainerIdentity) {
  const { memoryReservationBytes, cpuMilli } = replicaReservationOf(spec);
  return { memoryBytes: memoryReservationBytes, cpuMilli, ...replicaLimitsOf(spec), ports: [...ports] };
}

/** A container that is being discarded shows as `backoff`. It shows as `failed` only once its reason includes the last output. */
function visiblePhase(lifecycle: Lifecycle): ContainerState['phase'] {
  switch (lifecycle.phase) {
    case 'running':
      return lifecycle.isPaused === true ? 'paused' : 'running';
    case 'discarding':
      return 'backoff';
    case 'removed':
      return 'removing';
    default:
      return lifecycle.phase;
  }
}

type Status = Pick<Reason, 'detail'> & {
  readonly code: Reason['code'] | 'health-pending' | 'port-closed' | 'host-shut-down' | 'displaced';
};

const isLeftUnhealthy = (c: ManagedContainer): boolean => c.hasBeenReady && !restartsWhenUnhealthy(c);

function healthReason(c: ManagedContainer, running: Running): Status | undefined {
  if (running.portWait?.detail !== undefined) return { code: 'port-closed', detail: running.portWait.detail };
  if (running.health === 'unhealthy') {
    const text = isLeftUnhealthy(c) ? msg('runtime.became-unhealthy') : msg('runtime.not-healthy-yet');
    return { code: 'container-unhealthy', detail: withLastCheck(running, text) };
  }
  // The agent's own checks begin at once, so their first failures are normal.
  if (running.health !== 'starting' || running.lastCheck === undefined || c.checkedBy !== 'engine') return undefined;
  return { code: 'health-pending', detail: withLastCheck(running, msg('runtime.not-healthy-yet')) };
}

function statusReason(c: ManagedContainer): Status | undefined {
  const { lifecycle, lastExit, restartReason, attempts } = c;
  if (c.displacement !== undefined) return { code: 'displaced', detail: c.displacement };
  if (lifecycle.phase === 'failed' || lifecycle.phase === 'discarding') return lifecycle.reason;
  if (lifecycle.phase === 'running' && lifecycle.isPaused !== true) return healthReason(c, lifecycle);
  if (restartReason?.code === 'host-shut-down') return restartReason;
  if (lifecycle.phase === 'completed' && restartReason !== undefined) return restartReason;
  if (lifecycle.phase === 'completed' && lastExit !== undefined && lastExit.code !== 0) {
    const exit = describeExit(c);
    return {
      code: 'container-exited',
      detail: attempts === 0 ? exit : msg('runtime.no-restarts-left', { exit, count: attempts }),
    };
  }
  const isDown = lifecycle.phase === 'backoff' || (lifecycle.phase === 'stopping' && lifecycle.next === 'backoff');
  if (isDown && restartReason !== undefined) {
    return { code: restartReason.code, detail: msg('runtime.will-restart', { reason: restartReason.detail }) };
  }
  if (lifecycle.phase === 'backoff' && lastExit !== undefined) {
    const reason = describeExit(c);
    return { code: 'container-exited', detail: msg('runtime.will-restart', { reason }) };
  }
  return undefined;
}
