import type { ContainerState } from '../../../protocol/schemas/host.ts';
import type { ContainerIdentity, Lifecycle, ManagedContainer } from './container.ts';

/** Converts a container to its entry in the host record. A failed container reserves no memory, CPU or ports. */
export function report(c: ManagedContainer): ContainerState {
  const { identity, lifecycle } = c;
  return {
    ...described(identity),
    ...(lifecycle.phase === 'failed' ? {} : held(identity)),
    ...('engineId' in lifecycle && lifecycle.engineId !== undefined ? { engineId: lifecycle.engineId } : {}),
    phase: visiblePhase(lifecycle),
    wanted: c.wanted,
    health: lifecycle.phase === 'running' ? lifecycle.health : 'none',
    ready: lifecycle.phase === 'completed' || (lifecycle.phase === 'running' && lifecycle.isReady),
    restarts: c.restarts,
    ...(c.lastExit !== undefined && lifecycle.phase !== 'running' ? { exitCode: c.lastExit.code } : {}),
    ...explained(c),
    ...(lifecycle.phase === 'pulling' ? { pull: lifecycle.progress } : {}),
    ...(lifecycle.phase === 'running' ? { startedAt: new Date(lifecycle.startedAtMs).toISOString() } : {}),
  };
}

const described = (identity: ContainerIdentity) => ({
  id: identity.containerId,
  name: identity.name,
  group: identity.group,
  app: identity.app,
  appUid: identity.appUid,
  cluster: identity.cluster,
  version: identity.version,
  replica: identity.replica,
  specHash: identity.specHash,
  operationId: identity.operationId,
  image: identity.spec.image,
  ...(identity.spec.resolvedImage === undefined ? {} : { resolvedImage: identity.spec.resolvedImage }),
  memoryBytes: 0,
  cpuMilli: 0,
  ports: [],
  createdAt: new Date(identity.createdAtMs).toISOString(),
});

const held = ({ spec, ports }: ContainerIdentity) => ({
  memoryBytes: spec.memoryBytes,
  cpuMilli: spec.cpuMilli ?? 0,
  ports: [...ports],
});

/** A container that is being discarded shows as `backoff`. It shows as `failed` only once its reason includes the last output. */
function visiblePhase(lifecycle: Lifecycle): ContainerState['phase'] {
  switch (lifecycle.phase) {
    case 'discarding':
      return 'backoff';
    case 'removed':
      return 'removing';
    default:
      return lifecycle.phase;
  }
}

function explained({ lifecycle, lastExit, restartReason }: ManagedContainer): Pick<ContainerState, 'reason'> {
  if (lifecycle.phase === 'failed' || lifecycle.phase === 'discarding') return { reason: lifecycle.reason };
  const isDown = lifecycle.phase === 'backoff' || (lifecycle.phase === 'stopping' && lifecycle.next === 'backoff');
  if (isDown && restartReason !== undefined) {
    return { reason: { code: restartReason.code, detail: `${restartReason.detail}; starts again after a delay` } };
  }
  if (lifecycle.phase === 'backoff' && lastExit !== undefined) {
    const how = lastExit.isOomKilled ? 'ran out of memory' : `exited with code ${lastExit.code}`;
    return { reason: { code: 'container-exited', detail: `${how}; starts again after a delay` } };
  }
  return {};
}
