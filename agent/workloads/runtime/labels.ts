import Type from 'typebox';
import { Check } from 'typebox/value';
import type { ContainerId, MeshId } from '../../../protocol/ids.ts';
import { AppName, ContainerIdSchema, Name } from '../../../protocol/schemas/foundation/common.ts';
import { Ipv4 } from '../../../protocol/schemas/traffic/network.ts';
import { ResolvedSpec } from '../../../protocol/schemas/workloads/version.ts';
import { extrasOf, mapExtras } from '../../../protocol/workloads/extra-containers.ts';
import { reservationOf } from '../../../protocol/workloads/memory.ts';
import { stackIdOf } from '../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { EngineContainer } from '../../foundation/docker/engine.ts';
import { tryJson } from '../../foundation/lib/core/try-json.ts';
import type { Award, Claim } from '../placement/core/types.ts';
import type { ContainerAddresses, ContainerIdentity } from './core/container.ts';
import { engineName } from './core/engine-name.ts';

/** The Docker labels that identify managed containers. The agent rebuilds its state from them when it starts. */
export const labelKeys = {
  mesh: 'shoal.mesh',
  container: 'shoal.container',
  /** The name that the stack had when the container or volume was created. */
  stack: 'shoal.stack',
  stackId: 'shoal.stack-id',
  app: 'shoal.app',
  appUid: 'shoal.app-uid',
  cluster: 'shoal.cluster',
  version: 'shoal.version',
  replica: 'shoal.replica',
  specHash: 'shoal.spec-hash',
  operation: 'shoal.operation',
  /** JSON of the spec fields that the agent needs after the container is created. */
  spec: 'shoal.spec',
  /** Its address on the container network. Docker does not report the address of a stopped container. */
  address: 'shoal.address',
  /** Its address on a macvlan network. */
  lanAddress: 'shoal.lan-address',
  /** The name of a sidecar, init container or pause container. Such a container has only `mesh` and `container` besides. */
  extra: 'shoal.extra',
} as const;

const RESERVED = 'shoal.';
/** A container inherits each label of its image that it does not set. An image could then take another container's address. */
const UNSET_LABELS = { [labelKeys.address]: '', [labelKeys.lanAddress]: '', [labelKeys.extra]: '' };
/** The `maxLength` of a container's name in the host record. */
const NAME_MAX = 200;

/** Validates labels read from the engine, because any user with Docker access can set them. */
const OwnLabels = Type.Object({
  [labelKeys.container]: ContainerIdSchema,
  [labelKeys.stack]: Name,
  [labelKeys.app]: AppName,
  [labelKeys.appUid]: Type.String({ minLength: 1, maxLength: 64 }),
  [labelKeys.cluster]: Name,
  [labelKeys.version]: Type.String({ pattern: '^[1-9][0-9]{0,8}$' }),
  [labelKeys.replica]: Type.String({ pattern: '^[0-9]{1,6}$' }),
  [labelKeys.specHash]: Type.String({ maxLength: 64 }),
  [labelKeys.operation]: Type.String({ maxLength: 64 }),
  [labelKeys.spec]: Type.String(),
});
const StoredSpec = Type.Object({
  ...ResolvedSpec.properties,
  memoryBytes: Type.Optional(Type.Integer({ minimum: 1 })),
});

/** Builds the identity of the container for one claim of an award. */
export function identityOf(award: Award, claim: Claim, replica: number, nowMs: number): ContainerIdentity {
  return {
    containerId: claim.containerId,
    name: engineName(award.stack, award.app, replica, claim.containerId),
    stack: award.stack,
    app: award.app,
    appUid: award.appUid,
    cluster: award.cluster,
    version: award.version,
    replica,
    specHash: award.specHash,
    operationId: award.operationId,
    spec: award.spec,
    ports: claim.ports,
    createdAtMs: nowMs,
  };
}

/** Returns the Docker labels of a managed container: those from its spec, plus Shoal's own. */
export function encodeLabels(
  identity: ContainerIdentity,
  meshId: MeshId,
  { address, lanAddress }: ContainerAddresses = {},
  stackId = identity.stack,
): Record<string, string> {
  const own = Object.entries(identity.spec.labels ?? {}).filter(([key]) => !key.startsWith(RESERVED));
  return {
    ...Object.fromEntries(own),
    ...UNSET_LABELS,
    [labelKeys.mesh]: meshId,
    [labelKeys.container]: identity.containerId,
    [labelKeys.stack]: identity.stack,
    [labelKeys.stackId]: stackId,
    [labelKeys.app]: identity.app,
    [labelKeys.appUid]: identity.appUid,
    [labelKeys.cluster]: identity.cluster,
    [labelKeys.version]: String(identity.version),
    [labelKeys.replica]: String(identity.replica),
    [labelKeys.specHash]: identity.specHash,
    [labelKeys.operation]: identity.operationId,
    [labelKeys.spec]: JSON.stringify(keptReplica(identity.spec)),
    ...(address === undefined ? {} : { [labelKeys.address]: address }),
    ...(lanAddress === undefined ? {} : { [labelKeys.lanAddress]: lanAddress }),
  };
}

/** Returns the Docker labels that say which stack a volume belongs to. */
export const stackLabels = (view: CatalogView, stack: string): Record<string, string> => ({
  [labelKeys.stack]: stack,
  [labelKeys.stackId]: stackIdOf(view, stack),
});

/** Returns the Docker labels of one of a replica's extra containers. */
export const extraLabels = (
  { containerId }: ContainerIdentity,
  name: string,
  meshId: MeshId,
): Record<string, string> => ({
  ...UNSET_LABELS,
  [labelKeys.mesh]: meshId,
  [labelKeys.container]: containerId,
  [labelKeys.extra]: name,
});

/** Returns the replica that an extra container belongs to, and its name there. Returns undefined for any other container. */
export function extraOf({ labels }: Pick<EngineContainer, 'labels'>, meshId: MeshId) {
  const containerId = labels[labelKeys.container];
  const name = labels[labelKeys.extra];
  if (labels[labelKeys.mesh] !== meshId || !Check(ContainerIdSchema, containerId) || !name) return undefined;
  return { containerId, name };
}

const keptReplica = (spec: ResolvedSpec): ResolvedSpec => ({
  ...keptWithGpus(spec),
  ...(spec.confinedTo && { confinedTo: spec.confinedTo }),
  // These decide whether the replica may be displaced.
  ...(spec.priority && { priority: spec.priority }),
  ...(spec.retries && { retries: spec.retries }),
  ...mapExtras(spec, (extra) => ({ ...keptWithGpus(extra), name: extra.name })),
});

/** A host's bids say how many of its GPUs are in use. */
const keptWithGpus = (spec: ResolvedSpec): ResolvedSpec => ({
  ...keptSpec(spec),
  ...(spec.gpus && { gpus: spec.gpus }),
});

/**
 * Selects the spec fields needed for restarts and stops. The environment and command are omitted: Docker already stores them, and
 * it repeats all labels in every event.
 */
function keptSpec(spec: ResolvedSpec): ResolvedSpec {
  const {
    image,
    resolvedImage,
    memoryBytes,
    memoryReservationBytes,
    cpuMilli,
    cpuReservationMilli,
    files,
    secrets,
    volumes,
    restart,
    restartRules,
    health,
    healthyDeadlineMs,
    imageHealth,
    roles,
    logFiles,
    devLog,
    stopGraceMs,
    stopSignal,
    networks,
    networkMode,
    hostname,
    compose,
    dns,
    dnsSearch,
    dnsOptions,
  } = spec;
  return {
    image,
    ...(memoryBytes === undefined ? {} : { memoryBytes }),
    ...(memoryReservationBytes === undefined ? {} : { memoryReservationBytes }),
    ...(resolvedImage === undefined ? {} : { resolvedImage }),
    ...(cpuMilli === undefined ? {} : { cpuMilli }),
    ...(cpuReservationMilli === undefined ? {} : { cpuReservationMilli }),
    ...(files === undefined ? {} : { files }),
    ...(secrets === undefined ? {} : { secrets }),
    ...(volumes === undefined ? {} : { volumes }),
    ...(restart === undefined ? {} : { restart }),
    ...(restartRules === undefined ? {} : { restartRules }),
    ...(health === undefined ? {} : { health }),
    ...(healthyDeadlineMs === undefined ? {} : { healthyDeadlineMs }),
    ...(imageHealth === undefined ? {} : { imageHealth }),
    ...(roles === undefined ? {} : { roles }),
    ...(logFiles === undefined ? {} : { logFiles }),
    ...(devLog === undefined ? {} : { devLog }),
    ...(stopGraceMs === undefined ? {} : { stopGraceMs }),
    ...(stopSignal === undefined ? {} : { stopSignal }),
    ...(networks === undefined ? {} : { networks }),
    ...(networkMode === undefined ? {} : { networkMode }),
    ...(hostname === undefined ? {} : { hostname }),
    ...(compose === undefined ? {} : { compose }),
    ...(dns === undefined ? {} : { dns }),
    ...(dnsSearch === undefined ? {} : { dnsSearch }),
    ...(dnsOptions === undefined ? {} : { dnsOptions }),
  };
}

/**
 * Reads a container's identity from its labels. Returns undefined if it belongs to another mesh, has invalid labels or has an
 * unexpected name. The name is checked because a manual copy of a managed container has the same labels.
 *
 * @param engineIdOf returns the Docker id of a known container, which identifies it even after `docker rename`
 */
export function decodeLabels(
  container: EngineContainer,
  meshId: MeshId,
  engineIdOf: (id: ContainerId) => string | undefined,
): ContainerIdentity | undefined {
  const { labels } = container;
  if (labels[labelKeys.mesh] !== meshId || !Check(OwnLabels, labels)) return undefined;
  const containerId = labels[labelKeys.container];
  const stack = labels[labelKeys.stack];
  const app = labels[labelKeys.app];
  const replica = Number(labels[labelKeys.replica]);
  const spec = parseSpec(labels[labelKeys.spec]);
  const known = engineIdOf(containerId);
  const originalName = engineName(stack, app, replica, containerId);
  const isOriginal = known === undefined ? container.name === originalName : known === container.engineId;
  if (spec === undefined || !isOriginal) return undefined;
  return {
    containerId,
    // The names of extra containers derive from this one, so it does not follow `docker rename` if there are any.
    name: extrasOf(spec).length > 0 ? originalName : container.name.slice(0, NAME_MAX),
    stack,
    app,
    appUid: labels[labelKeys.appUid],
    cluster: labels[labelKeys.cluster],
    version: Number(labels[labelKeys.version]),
    replica,
    specHash: labels[labelKeys.specHash],
    operationId: labels[labelKeys.operation],
    spec: container.isListedOnly ? spec : withEngineLimits(spec, container),
    ports: container.ports,
    createdAtMs: Date.parse(container.createdAt),
  };
}

/** Applies the limits that Docker enforces, which differ from the label after `docker update`. Without a limit, the reservation stays. */
function withEngineLimits(spec: ResolvedSpec, { memoryLimitBytes, cpuMilli }: EngineContainer): ResolvedSpec {
  if (memoryLimitBytes > 0) return { ...spec, memoryBytes: memoryLimitBytes, cpuMilli };
  const { memoryBytes: _removed, ...unlimited } = spec;
  return { ...unlimited, memoryReservationBytes: reservationOf(spec), cpuMilli };
}

/** Reads a managed container's addresses from its labels. */
export function decodeAddresses({ labels }: EngineContainer): ContainerAddresses {
  const address = labels[labelKeys.address];
  const lanAddress = labels[labelKeys.lanAddress];
  return { ...(Check(Ipv4, address) && { address }), ...(Check(Ipv4, lanAddress) && { lanAddress }) };
}

function parseSpec(text: string): ResolvedSpec | undefined {
  const value = tryJson(text);
  return Check(StoredSpec, value) ? value : undefined;
}
