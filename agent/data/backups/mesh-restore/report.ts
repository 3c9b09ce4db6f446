import { ShoalError } from '../../../../protocol/errors.ts';
import { needsWorker } from '../../../../protocol/foundation/worker-labels.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import {
  offsiteRestoreLimits,
  type RestoreReport,
  type UnfinishedItem,
} from '../../../../protocol/schemas/data/backups/mesh-restore.ts';
import { isRestore } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { isAsleep } from '../../../../protocol/stacks/sleep.ts';
import { endedOf } from '../../../../protocol/workloads/ended-replicas.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import { readCluster } from '../../../foundation/hosts/core/clusters.ts';
import { match } from '../../../foundation/hosts/core/constraints.ts';
import { outsidePauseOf } from '../../../foundation/hosts/core/outside-pause.ts';
import { isCurrent, readVolume, runningOperationOf } from '../../../storage/volumes/core/copies.ts';
import { isLeftBehind } from '../../../storage/volumes/core/left-behind.ts';
import { amountsOf, type VolumeWork, volumeMove } from '../../../storage/volumes/core/operations.ts';
import { consoleRecord } from '../../../traffic/certificates/records.ts';
import { dnsZoneOf } from '../../../traffic/dns/core/zones.ts';
import { ingressSettingsRecord } from '../../../traffic/ingress/records.ts';
import { displacingReplicas } from '../../../workloads/apps/core/deploy/displacing.ts';
import { refusalMessage } from '../../../workloads/apps/core/messages.ts';
import { isStackStopped } from '../../../workloads/apps/core/stopped-stacks.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { dataPathsOf, pathsLabelOf } from './core/drop-pins.ts';
import type { MeshRestoreDeps } from './deps.ts';
import { offsiteRestoreRecord } from './records.ts';
import type { VolumeRestorer } from './volume-restorer.ts';

const HOSTS_NAMED_MAX = 3;
const WORKING = { state: 'working', reason: msg('offsite-restore.starting') } as const;

type Finding = { readonly state: UnfinishedItem['state']; readonly reason: Message };
const blocked = (reason: Message): Finding => ({ state: 'blocked', reason });
const itemOf = (kind: UnfinishedItem['kind'], name: string, { state, reason }: Finding): UnfinishedItem => ({
  kind,
  name,
  state,
  ...toDetail(reason, offsiteRestoreLimits.detailLength),
});

/** Implements `MeshRestoreApi.restoreReport`. All but its notes is computed on each call, so it follows the mesh. */
export async function buildReport(
  deps: MeshRestoreDeps,
  restorer: VolumeRestorer,
  signal: AbortSignal,
): Promise<RestoreReport> {
  const { records, platform } = deps;
  const record = records.get(offsiteRestoreRecord.key());
  if (record === undefined) throw new ShoalError('not-found', msg('backups.not-restored'));
  const unfinished = await unfinishedVolumes(deps, restorer, signal);
  for (const { value: app } of records.listReadable(appRecords.prefix()))
    for (const deployment of app.state === 'active' ? app.deployments : []) {
      const finding = await checkDeployment(deps, app, deployment, signal);
      if (finding !== undefined) unfinished.push(itemOf('app', `${app.stack}/${app.name}`, finding));
    }
  const { hosts } = await platform.ingress.status();
  const domain = records.get(ingressSettingsRecord.key())?.domain;
  const selected = hosts.filter((host) => host.selected);
  const names = new Set([
    ...(domain === undefined ? [] : [`*.${domain}`]),
    ...platform.ingress.routes({}).flatMap(({ host }) => host ?? []),
    ...[records.get(consoleRecord.key())?.domain ?? []].flat(),
  ]);
  if (selected.length === 0)
    unfinished.push(itemOf('ingress', 'ingress', blocked(msg('offsite-restore.no-ingress-host'))));
  const addresses = selected.flatMap(({ address }) => address ?? []);
  const dnsZones = platform.dnsZones.list().filter(({ provider }) => provider === 'mesh');
  const awaited = restorer.units().flatMap((unit) => unit.filter((copy) => copy.awaited?.source));
  return {
    ...record,
    volumesLeft: awaited.filter((copy) => isCurrent(records, copy)).length,
    isPaused: outsidePauseOf(records) !== undefined,
    unfinished,
    dns: [...names].sort().flatMap((name) => (dnsZoneOf(dnsZones, name) ? [] : { name, addresses })),
    delegation: dnsZones.flatMap((dnsZone) => dnsZone.records),
  };
}

async function unfinishedVolumes({ records, view }: MeshRestoreDeps, restorer: VolumeRestorer, signal: AbortSignal) {
  const items: UnfinishedItem[] = [];
  for (const unit of restorer.units()) {
    const step = await restorer.nextStep(unit, signal);
    for (const copy of unit) {
      const { stack, volume, awaited } = copy;
      const name = `${stack}/${volume}`;
      const operation = runningOperationOf(records, readVolume(records, stack, volume));
      if (operation !== undefined) {
        const reason = msg('offsite-restore.copying', { host: view.nameOf(destinationOf(operation) ?? copy.hostId) });
        const { bytes, totalBytes } = amountsOf(operation);
        const finding = retryOf(operation) ?? { state: 'working', reason };
        items.push({ ...itemOf('volume', name, finding), bytes, totalBytes });
      } else if (!isCurrent(records, copy)) {
        if (step.kind === 'move') items.push(itemOf('volume', name, WORKING));
      } else if (isLeftBehind(records, stack, volume))
        items.push(
          itemOf(
            'volume',
            name,
            blocked(msg('offsite-restore.volume-left-behind', { volume: name, host: copy.hostName })),
          ),
        );
      else if (awaited?.source === undefined)
        items.push(itemOf('volume', name, blocked(msg('offsite-restore.volume-not-backed-up', { volume: name }))));
      else items.push(itemOf('volume', name, step.kind === 'blocked' ? blocked(step.reason) : WORKING));
    }
  }
  return items;
}

/** Returns why a restore is waiting for its next attempt, if it is. */
function retryOf(work: VolumeWork): Finding | undefined {
  const step = isRestore(work)
    ? work.steps.find(({ state, attempt = 1 }) => state === 'waiting' && attempt > 1)
    : undefined;
  return step?.detail === undefined ? undefined : blocked(fromDetail({ ...step, detail: step.detail }));
}

function destinationOf(work: VolumeWork): HostId | undefined {
  if (isRestore(work)) return work.input.volumes[0]?.hostId;
  return volumeMove.is(work) ? work.input.toHostId : work.hostId;
}

/** Returns why a deployment lacks replicas. A cron job is checked as if it had to run now. */
async function checkDeployment(
  deps: MeshRestoreDeps,
  app: App,
  deployment: Deployment,
  signal: AbortSignal,
): Promise<Finding | undefined> {
  const { records, view, auctioneer, volumeLocations } = deps;
  const { cluster } = deployment;
  const version = readVersion(records, app, deployment.version);
  if (version === undefined || app.mode === 'job' || isAsleep(app) || isStackStopped(records, app.stack))
    return undefined;
  const containers = view.containersOf(app.stack, app.name).filter((each) => each.cluster === cluster);
  const { finished, failed } = endedOf(deployment);
  const wanted = isJob(app) ? 1 : deployment.replicas - finished.length - failed.length;
  const own = containers.filter(({ phase }) => phase !== 'completed' && phase !== 'removing');
  // The replica count of a global app follows its hosts, and does not include those that it lacks.
  const hasNoHost = app.mode === 'global' && deployment.replicas === 0 && deployment.skipped === undefined;
  if (isJob(app) ? containers.length > 0 : own.length >= wanted && !hasNoHost) {
    const [skipped] = deployment.skipped ?? [];
    if (skipped !== undefined) return blocked(fromDetail({ detail: skipped.rule, ...skipped }));
    const waiting = isJob(app) ? [] : own.filter(({ ready, wanted }) => !ready && wanted === 'running');
    const stuck = waiting.find(
      ({ phase, health }) => phase === 'failed' || phase === 'backoff' || health === 'unhealthy',
    );
    if (stuck !== undefined) return blocked(stuck.reason ? fromDetail(stuck.reason) : msg('offsite-restore.failing'));
    return waiting.length > 0 ? WORKING : undefined;
  }
  const label = pathsLabelOf(stackIdOf(records, app.stack), app.name);
  const needsPaths = version.spec.constraints?.filter((constraint) => constraint.label === label) ?? [];
  if (!view.hosts().some(({ labels }) => match(labels, needsPaths).ok))
    return blocked(msg('offsite-restore.needs-paths', { paths: dataPathsOf(version.spec), label }));
  if (needsWorker(version.spec) && !view.hosts().some(({ hostId }) => view.isWorker(hostId)))
    return blocked(msg('offsite-restore.needs-worker'));
  if (app.mode === 'global' && !hasNoHost) return WORKING;
  const replicas = [...Array(Math.max(1, deployment.replicas)).keys()].filter(
    (number) => ![...own.map(({ replica }) => replica), ...finished, ...failed].includes(number),
  );
  const place = volumeLocations.ofVersion(app, cluster, version).of(replicas[0] ?? 0);
  if (place.volumeRefusal !== undefined) return blocked(fromDetail(place.volumeRefusal));
  const selector = readCluster(records, cluster)?.selector ?? [];
  const request = { app, deployment, version, selector, replicas: replicas.slice(0, 1), ...place, allOrNothing: true };
  const displacing = displacingReplicas(records, app, request);
  const { missing, refusals, isTransient } = await auctioneer.dryRun({ ...request, displacing }, signal);
  if (missing.length === 0 || isTransient) return isJob(app) ? undefined : WORKING;
  const lines = [msg('offsite-restore.no-host'), ...refusals.slice(0, HOSTS_NAMED_MAX).map(refusalMessage)];
  return blocked(msg('common.lines', { lines }));
}
