import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { AppPort, OldContainer } from '../../../protocol/schemas/fleet/adoption.ts';
import type { Engine, EngineContainer } from '../../foundation/docker/engine.ts';
import { labelKeys } from '../../workloads/runtime/labels.ts';
import { isInstanceOf } from './core/adoptions.ts';
import type { AdoptionDeps } from './deps.ts';

/** How long Swarm may take to stop a task after its grace period, and the ingress or a route to free a port. */
const WAIT_MS = 60_000;

export const isUp = ({ state }: EngineContainer): boolean => ['running', 'paused', 'restarting'].includes(state);

/** Lists the containers that Shoal did not create. */
export const listUnmanaged = async (engine: Engine, signal: AbortSignal): Promise<EngineContainer[]> =>
  (await engine.list(signal)).filter(({ labels }) => !labels[labelKeys.mesh]);

/** Lists the ports on which the old containers listen. The host's ports say nothing, because Docker's proxy accepts every connection. */
export async function listOpenPorts(
  { engine, prober }: AdoptionDeps,
  containers: readonly OldContainer[],
  signal: AbortSignal,
): Promise<AppPort[]> {
  const found = new Map<string, AppPort>();
  for (const container of (await listUnmanaged(engine, signal)).filter(isUp)) {
    const { app } = containers.find((old) => isInstanceOf(old, container)) ?? {};
    if (app === undefined) continue;
    const { pid } = (await engine.inspect(container.engineId, signal)) ?? {};
    const listening = pid === undefined ? undefined : await prober.listeningPorts(pid);
    for (const port of listening?.ports ?? []) found.set(`${app} ${port}`, { app, port });
  }
  return [...found.values()];
}

/** Names the container that keeps Swarm from deleting the anonymous volumes of a service. It never runs. */
const holderOf = ({ name }: OldContainer): string => `${name}-adopted-volumes`;

async function holdVolumes(engine: Engine, old: OldContainer, signal: AbortSignal): Promise<void> {
  const { anonymousVolumes = [] } = old.service ?? {};
  if (anonymousVolumes.length === 0 || (await engine.inspect(holderOf(old), signal))) return;
  const task = (await listUnmanaged(engine, signal)).find((each) => isInstanceOf(old, each));
  if (task === undefined) throw new ShoalError('conflict', msg('adoption.container-gone', { name: old.name }));
  const volumes = anonymousVolumes.map((volume) => ({ ...volume, readOnly: true }));
  const unused = { env: {}, labels: {}, memoryLimitBytes: 0, cpuMilli: 0, ports: [], files: [], stopGraceMs: 0 };
  const image = task.image;
  await engine.create(
    { ...unused, name: holderOf(old), image, command: ['true'], volumes, logMaxBytes: 1024 ** 2 },
    signal,
  );
}

/** Stops a container so that Docker never starts it again, or scales a service to 0 and frees its ports. It can be repeated. */
export async function stopOld({ engine, volumeHost }: AdoptionDeps, old: OldContainer, signal: AbortSignal) {
  if (old.service === undefined) {
    await engine.setRestartPolicy(old.name, 'no', signal);
    return engine.stop(old.name, old.stopGraceMs, signal);
  }
  await holdVolumes(engine, old, signal);
  await engine.updateService(old.name, { replicas: 0, ports: [] }, signal);
  const hasStopped = async () =>
    !(await listUnmanaged(engine, signal)).some((each) => isUp(each) && isInstanceOf(old, each));
  if (!(await volumeHost.waitUntil(hasStopped, old.stopGraceMs + WAIT_MS, signal)))
    throw new ShoalError('timeout', msg('adoption.still-running', { name: old.name }));
}

/** Reverses `stopOld`. @throws ShoalError not-found if it has been removed */
export async function startOld({ engine, volumeHost }: AdoptionDeps, old: OldContainer, signal: AbortSignal) {
  if (old.service !== undefined) {
    const { anonymousVolumes: volumes, ...settings } = old.service;
    // The service gets them by name, and the holder protects them until a task has them.
    const isHeld = volumes.length > 0 && (await engine.inspect(holderOf(old), signal)) !== undefined;
    await engine.updateService(old.name, { ...settings, ...(isHeld && { volumes }) }, signal);
    return engine.removeKeepingVolumes(holderOf(old), signal);
  }
  await engine.setRestartPolicy(old.name, old.restartPolicy, signal);
  let failure: unknown;
  const start = () =>
    engine.start(old.name, signal).then(
      () => true,
      (error: unknown) => {
        failure = error;
        return false;
      },
    );
  if (old.isRunning && !(await volumeHost.waitUntil(start, old.ports.length > 0 ? WAIT_MS : 0, signal))) throw failure;
}

/** Removes a stopped container or a service, and none of its data. */
export async function removeOld({ engine }: AdoptionDeps, old: OldContainer, signal: AbortSignal): Promise<void> {
  if (old.service !== undefined) await engine.removeService(old.name, signal);
  await engine.removeKeepingVolumes(old.service ? holderOf(old) : old.name, signal);
}
