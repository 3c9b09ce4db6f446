import { ShoalError } from '../../../protocol/errors.ts';
import { ulid } from '../../../protocol/ids.ts';
import { parseImageReference } from '../../../protocol/images/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { AdoptedVolume, AdoptionPlan, AdoptionRequest } from '../../../protocol/schemas/fleet/adoption.ts';
import type { Host } from '../../../protocol/schemas/foundation/host.ts';
import { DEFAULT_RESERVATION_BYTES } from '../../../protocol/workloads/memory.ts';
import { timestamp } from '../../foundation/catalog/core/verdict.ts';
import { planDeploy } from '../../stacks/deploys/plan/plan-deploy.ts';
import type { Takeover } from '../../stacks/deploys/source/plan-request.ts';
import { networkRecords } from '../../traffic/network/records.ts';
import type { PlanContext } from '../../workloads/apps/api.ts';
import { resolveImage } from '../../workloads/apps/routes/resolve-image.ts';
import { adoptedVolumesOf, adoptVolumeWrites } from './core/adopted-volumes.ts';
import { whyNotAdoptable } from './core/adoptions.ts';
import type { AdoptionDeps } from './deps.ts';

/** Plans the deploy that replaces a project, as if its containers had stopped and its volumes belonged to the stack. */
export async function planAdoption(deps: AdoptionDeps, stack: string, request: AdoptionRequest, context: PlanContext) {
  const { compose, mounts, images, autoPorts, healthyDeadlineMs, acceptedRisks, ...project } = request;
  const { records, clock } = deps;
  const host = deps.platform.hosts().find(({ id }) => id === project.hostId);
  if (host === undefined || !deps.view.abilitiesOf(host.id).canRunDataTasks)
    throw new ShoalError('conflict', msg('adoption.needs-member'));
  const place = { ...project, hostName: host.name };
  const taken = whyNotAdoptable(records, stack, { ...place, volumes: [] });
  if (taken) throw new ShoalError('conflict', taken);
  const missingImages = await findMissingImages(deps, stack, request, context);
  const stopped = [...project.containers, ...(project.proxy?.stops ? [project.proxy.container] : [])];
  // A service publishes its ports on every node.
  const isFreed = (port: string, user: string) =>
    stopped.some(({ ports, service }) => ports.includes(port) && (user === host.name || service !== undefined));
  let volumes: AdoptedVolume[] = [];
  const takeover: Takeover = {
    host: withoutContainers(host, stopped),
    directories: mounts.flatMap(({ directory }) => directory ?? []),
    missingImages,
    pins: images.flatMap(({ name, digest, ...pin }) =>
      missingImages.includes(name) ? [] : { ...pin, digest, image: name, inFile: name },
    ),
    usedPorts: (used) => Object.fromEntries(Object.entries(used).filter(([port, user]) => !isFreed(port, user))),
    prepare(draft, document) {
      const newId = () => ulid(clock.nowMs(), () => clock.random());
      volumes = adoptedVolumesOf(draft.view, { ...place, stack, mounts }, document, newId);
      const reason = whyNotAdoptable(records, stack, { ...place, volumes });
      if (reason) draft.report('error', reason);
      draft.write(adoptVolumeWrites(draft.view, { ...place, stack, volumes }, timestamp({ nowMs: clock.nowMs() })));
      // Such a network exists only in Docker so far. Projects that are adopted later join the same one.
      return (document.networks ?? []).flatMap(({ name: network, external, at }) => {
        const create = { kind: 'network.create', network } as const;
        return external && !draft.view.get(networkRecords.key(network)) && draft.apply(create, { at }) ? create : [];
      });
    },
  };
  const options = {
    ...(autoPorts && { autoPorts }),
    ...(healthyDeadlineMs && { healthyDeadlineMs }),
    ...(acceptedRisks && { acceptedRisks }),
  };
  const deployRequest = { ...options, compose, takeover, skipsBuilds: true };
  const planned = await planDeploy(deps, stack, { kind: 'request', request: deployRequest }, context);
  const { apps, notices, risks = [] } = await planned.describe();
  return {
    plan: { apps, notices, risks, missingImages } satisfies AdoptionPlan,
    async command(): Promise<CommandOf<'adoption.start'>> {
      if (missingImages.length > 0)
        throw new ShoalError('image-not-found', msg('adoption.images-missing', { names: missingImages }));
      const { stack: _, content, digest, apps: changes, inventory, basedOn, source } = await planned.command();
      const deploy = { stack, content, digest, apps: changes, inventory, ...(basedOn && { basedOn }) };
      return { kind: 'adoption.start', ...deploy, ...(source && { source }), adoption: { ...place, volumes } };
    },
  };
}

/** Returns a host as it will be when some of its unmanaged containers have stopped. */
function withoutContainers(host: Host, stopped: AdoptionRequest['containers']): Host {
  const isStopped = (container: string) =>
    stopped.some(({ name, service }) => (service ? container.startsWith(`${name}.`) : container === name));
  const freedBytes = host.unmanaged
    .filter(({ name, running }) => running && isStopped(name))
    .reduce((sum, { memoryBytes }) => sum + (memoryBytes || DEFAULT_RESERVATION_BYTES), 0);
  const { memoryBytes, reserveBytes, unmanagedBytes } = host.capacity;
  const allocatableBytes = Math.max(0, memoryBytes - reserveBytes - unmanagedBytes + freedBytes);
  return { ...host, capacity: { ...host.capacity, allocatableBytes } };
}

/** Lists the images that no registry has with the digest that runs. */
async function findMissingImages(
  { platform }: AdoptionDeps,
  stack: string,
  { images }: AdoptionRequest,
  context: PlanContext,
): Promise<string[]> {
  const missing = await Promise.all(
    images.map(async ({ name, digest, repository = parseImageReference(name)?.name }) => {
      if (digest === undefined) return name;
      const found = await resolveImage(platform, `${repository}@${digest}`, '/images', { ...context, stack }).catch(
        (error: unknown) => (error instanceof ShoalError ? undefined : Promise.reject(error)),
      );
      return found ? [] : name;
    }),
  );
  return [...new Set(missing.flat())];
}
