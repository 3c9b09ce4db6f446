import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { parseResolvedImage } from '../../../../protocol/images/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { DatabaseRecord, HighAvailability } from '../../../../protocol/schemas/data/database.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { staleReason } from '../../../../protocol/workloads/container-status.ts';
import type { StepScope, Steps } from '../../../foundation/operations/step-scope.ts';
import {
  failureOf,
  LONG_TIMEOUT,
  STOPS_APPS,
  type StepOptions,
  USUAL_TIMEOUT,
} from '../../../foundation/operations/steps.ts';
import { pullImage } from '../../../images/registry/image-tasks.ts';
import { currentCopy } from '../../../storage/volumes/core/copies.ts';
import {
  etcdVolumeOf,
  HA_REPLICAS,
  haSecretOf,
  haVolumesOf,
  readDatabase,
} from '../../../storage/volumes/core/database-owners.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { latestVersion, readVersion } from '../../../workloads/apps/core/versions.ts';
import { localContext } from '../../../workloads/apps/local-decisions.ts';
import { type DatabaseId, deployedVersionOf, describeDatabase, fullNameOf } from '../core/databases.ts';
import type { DatabasesDeps } from '../deps.ts';
import { hasFirstEveryCommit } from './core/first-copy.ts';
import { holderOf, type Survivor, takeData } from './core/replicas.ts';
import { asReplicated, asSingleServer } from './core/specs.ts';
import { LEAVE_CLUSTER, replicaCommand } from './scripts.ts';
import { watchFirstCopy } from './watch-first-copy.ts';

const DAY_MS = 86_400_000;
/** The certificate never leaves the replicas, and its expiry would stop the database. */
const CERTIFICATE_MS = 36_500 * DAY_MS;
const FAILOVER_WAIT_MS = 45_000;
const OUTPUT_LENGTH = 1_024;
/**
 * A stopped database is an outage, so these steps are tried for about an hour. A server that exits needs a user's deploy or restore,
 * which must not wait that long.
 */
export const persistent: StepOptions = {
  retry: ({ code }, attempt) => (attempt < (code === 'container-exited' ? 4 : 40) ? 5_000 * attempt : undefined),
};

const onApp = ({ stack, name }: DatabaseId) => ({ stack, app: name, cluster: 'default' });
const containersOf = ({ hostsApi }: DatabasesDeps, { stack, name }: DatabaseId) =>
  hostsApi.containers({ stack, app: name });

/** Returns a database with a version of its app: by default the deployed one, or else the latest. @throws ShoalError conflict */
export function currentOf({ records }: DatabasesDeps, id: DatabaseId, number?: number) {
  const record = readDatabase(records, id.stack, id.name);
  const app = readApp(records, id.stack, id.name);
  const wanted = number ?? deployedVersionOf(records, id)?.version.number;
  const version = app && (wanted === undefined ? latestVersion(records, app) : readVersion(records, app, wanted));
  if (!record || !version) throw new ShoalError('conflict', msg('databases.not-running', { database: fullNameOf(id) }));
  const { extraImages, extraPlatforms } = version;
  return {
    record,
    version,
    extras: { ...(extraImages && { extraImages }), ...(extraPlatforms && { extraPlatforms }) },
  };
}

/** Runs a command in a container, and returns the start of its output. */
export async function outputOf(deps: DatabasesDeps, step: StepScope, container: Container, command: readonly string[]) {
  const { hostId, id: containerId, stack } = container;
  const server = { hostId, containerId, engine: 'postgres', tenant: deps.access.tenantOf(step.actor, stack) } as const;
  let text = '';
  for await (const bytes of deps.tasks.exec(server, command, undefined, step.signal))
    text = `${text}${Buffer.from(bytes)}`.slice(0, OUTPUT_LENGTH);
  return text.trim();
}

/** Pulls an image before the database stops, so that the pull does not add to the outage. Workers take no such tasks. */
export async function prePull(
  { view }: DatabasesDeps,
  steps: Steps,
  hostIds: readonly HostId[],
  resolvedImage = '',
): Promise<void> {
  const image = parseResolvedImage(resolvedImage);
  if (image === undefined) return;
  const members = hostIds.filter((hostId) => view.abilitiesOf(hostId).canRunDataTasks);
  await steps.all(
    members.map((hostId) => [`pull-image ${view.nameOf(hostId)}`, (step) => step.onHost(hostId, pullImage, image)]),
  );
}

/** Returns the deploy of a database's replicas. */
export const replicatedDeployOf = (spec: VersionSpec, record: DatabaseRecord, ha: HighAvailability) =>
  ({
    kind: 'app.deploy',
    ...onApp(record),
    replicas: HA_REPLICAS,
    spec: asReplicated(spec, { ...record, ha }),
    resolvedImage: ha.image,
    ...(ha.platforms && { platforms: ha.platforms }),
    rollout: { healthyDeadlineMs: DAY_MS },
  }) as const;

export async function deleteVolumes(step: StepScope, stack: string, volumes: readonly string[]): Promise<void> {
  for (const volume of volumes) await step.run({ kind: 'volume.delete', stack, volume }, { key: volume });
}

/**
 * Stops a single server, and founds a new cluster on its volume. It returns when a standby is synchronous, because Patroni promotes
 * none before that. Undo it with `toSingleServer` and `first`.
 */
export async function toReplicated(
  deps: DatabasesDeps,
  steps: Steps,
  id: DatabaseId,
  ha: HighAvailability,
): Promise<void> {
  const { stack, name } = id;
  const number = await steps.step('create-credentials', async (step) => {
    const secret = haSecretOf(name);
    const nowMs = deps.clock.nowMs();
    const names = ['127.0.0.1', ...Array.from({ length: HA_REPLICAS }, (_, replica) => `${replica}.${name}`)];
    const validity = { notBeforeMs: 0, notAfterMs: nowMs + CERTIFICATE_MS };
    const { certPem, keyPem } = await deps.signer.createAuthority(name, validity, names);
    const encrypted = deps.secretValues.encrypt(stack, secret, Buffer.from(certPem + keyPem));
    await step.run({ kind: 'secret.set', stack, secret, encrypted });
    return currentOf(deps, id).version.number;
  });
  const stop = async (step: StepScope) => {
    const { record, version } = currentOf(deps, id, number);
    const { image } = asSingleServer(version.spec, record);
    await step.write(() => describeDatabase(deps.records, { ...record, image, ha }));
    await step.run({ kind: 'app.undeploy', ...onApp(id) });
    await deleteVolumes(step, stack, haVolumesOf(deps.records, record));
  };
  await steps.step(`stop ${name}`, stop, STOPS_APPS);
  await steps.step(`start-replicas ${name}`, async (step) => {
    const { record, version, extras } = currentOf(deps, id, number);
    const deploy = await step.send({ ...replicatedDeployOf(version.spec, record, ha), ...extras });
    const isWritable = watchFirstCopy(deps, step, id);
    await step.join(deploy, isWritable);
    await step.wait(msg('ha.waiting-for-standby'), isWritable, LONG_TIMEOUT);
  });
}

/** What a conversion does without a primary: it fails, takes the `newest` data that it can reach, or else that of the `first` replica. */
type WithoutPrimary = 'refuse' | 'newest' | 'first';

async function chooseSurvivor(
  deps: DatabasesDeps,
  step: StepScope,
  id: DatabaseId,
  mode: WithoutPrimary,
): Promise<Survivor> {
  const hasOthers = haVolumesOf(deps.records, currentOf(deps, id).record).length > 0;
  if (mode === 'first' && !hasOthers) return { replica: 0, isComplete: true };
  const endMs = deps.clock.monotonicMs() + FAILOVER_WAIT_MS;
  const pinPrimary = async () => {
    const primary = holderOf(containersOf(deps, id), 'primary');
    if (primary && !(await failureOf(outputOf(deps, step, primary, replicaCommand('pin'))))) return primary.replica;
    return deps.clock.monotonicMs() >= endMs && 'none';
  };
  const pinned = await step.wait(msg('ha.waiting-for-primary'), pinPrimary, { ...USUAL_TIMEOUT, intervalMs: 1_000 });
  if (typeof pinned === 'number') return { replica: pinned, isComplete: true };
  const database = fullNameOf(id);
  if (mode === 'refuse') throw new ShoalError('conflict', msg('ha.no-primary', { database }));
  const positions = await Promise.all(
    containersOf(deps, id).map(async (container) => {
      const text = await outputOf(deps, step, container, replicaCommand('position')).catch(() => '');
      return { replica: container.replica, text, isReporting: staleReason(container) === undefined };
    }),
  );
  const hasFailedOver = currentOf(deps, id).record.ha?.primary !== undefined;
  if (mode === 'first' && hasFirstEveryCommit(positions, hasFailedOver)) return { replica: 0, isComplete: true };
  const [newest] = positions
    .filter(({ text }) => /^\d+ \d+$/.test(text))
    .sort((a, b) => b.text.localeCompare(a.text, 'en', { numeric: true }) || a.replica - b.replica);
  if (newest === undefined && mode === 'newest') throw new ShoalError('conflict', msg('ha.no-data', { database }));
  const empty = positions.filter(({ text }) => text === 'empty');
  return { replica: newest?.replica ?? 0, isComplete: newest !== undefined && empty.length === HA_REPLICAS - 1 };
}

/** Waits for a single server that has the data of a replica, and makes it writable. */
export async function leaveCluster(deps: DatabasesDeps, step: StepScope, id: DatabaseId): Promise<void> {
  const { volume } = currentOf(deps, id).record;
  const isServer = ({ ready, hostId }: Container) =>
    ready && hostId === currentCopy(deps.records, id.stack, volume)?.hostId;
  const what = msg('databases.waiting-for-server', { database: fullNameOf(id) });
  await outputOf(
    deps,
    step,
    await step.wait(what, () => containersOf(deps, id).find(isServer), USUAL_TIMEOUT),
    LEAVE_CLUSTER,
  );
}

/** Replaces the replicas with one server on the primary's data. It cannot be undone, but it can be run again after a failure. */
export async function toSingleServer(
  deps: DatabasesDeps,
  steps: Steps,
  id: DatabaseId,
  mode: WithoutPrimary,
): Promise<void> {
  const { stack, name } = id;
  const { records } = deps;
  const chosen = await steps.step('choose-replica', async (step) => {
    const { record, version } = currentOf(deps, id);
    if (record.ha === undefined) return undefined;
    const primary = mode === 'first' ? undefined : holderOf(containersOf(deps, id), 'primary');
    // This conversion is also the way out of a broken cluster, so a failed pull is left to the deploy.
    if (primary) await failureOf(prePull(deps, step, [primary.hostId], record.ha.base.resolvedImage));
    return { ...(await chooseSurvivor(deps, step, id, mode)), base: record.ha.base, number: version.number };
  });
  const stop = async (step: StepScope, survivor: Survivor) => {
    await step.run({ kind: 'app.undeploy', ...onApp(id) });
    const { record } = currentOf(deps, id);
    // A repeated step must not take the data twice.
    if (record.ha) await step.write(() => takeData(records, record, survivor, localContext(deps, step.actor)));
    // Otherwise its etcd volume would tie replica 0 to its old host, which may be down.
    await deleteVolumes(step, stack, [etcdVolumeOf(record)]);
  };
  const start = async (step: StepScope) => {
    const { record, version, extras } = currentOf(deps, id, chosen?.number);
    const spec = asSingleServer(version.spec, record);
    await step.run({ kind: 'app.deploy', ...onApp(id), replicas: 1, spec, ...chosen?.base, ...extras });
    await leaveCluster(deps, step, id);
  };
  if (chosen !== undefined) {
    await steps.step(`stop-replicas ${name}`, (step) => stop(step, chosen), persistent);
    await steps.step(`start ${name}`, start, persistent);
  }
  await steps.step('delete-replicas', async (step) => {
    const { record } = currentOf(deps, id);
    const volume = `${stack}/${record.volume}`;
    if (chosen?.isComplete === false) step.note(msg('ha.may-have-lost', { replica: chosen.replica, volume }));
    await deleteVolumes(step, stack, chosen ? haVolumesOf(records, record) : []);
    await step.run({ kind: 'secret.delete', stack, secret: haSecretOf(name) });
  });
}
