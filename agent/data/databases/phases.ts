import { ShoalError } from '../../../protocol/errors.ts';
import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import { problemOf, problemOfError } from '../../../protocol/problem.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { DatabaseRecord } from '../../../protocol/schemas/data/database.ts';
import type { Problem } from '../../../protocol/schemas/foundation/common.ts';
import type { DatabaseOperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { Version } from '../../../protocol/schemas/workloads/version.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { type Bytes, ignore } from '../../foundation/mesh/byte-streams.ts';
import { endOperation, operationWrite } from '../../foundation/operations/core/lifecycle.ts';
import { scheduleRecords } from '../../storage/snapshots/records.ts';
import { currentCopy, readVolume } from '../../storage/volumes/core/copies.ts';
import { canFailOverAutomatically } from '../../storage/volumes/core/standby-copies.ts';
import { databaseRecords } from '../../storage/volumes/records.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import { localContext } from '../../workloads/apps/local-decisions.ts';
import { deleteSecret } from '../../workloads/secrets/core/secrets.ts';
import type { Server } from './container-tasks.ts';
import { databaseWrite, dataOf, deployedVersionOf, fullNameOf, keptVolumesOf } from './core/databases.ts';
import { helpersOf, isolated, withData } from './core/specs.ts';
import { Execution, Interrupted } from './execution.ts';
import { serverOf } from './server-of.ts';
import type { Uploads } from './uploads.ts';

const UPLOAD_WAIT_MS = 120_000;
const SERVER_WAIT_MS = 30_000;
const PROGRESS_MS = 2_000;
const REVERT_PAUSE_MAX_MS = 60_000;

/** Performs the current phase of an operation, and stores the next one. A failure leads to the phase `reverting`. */
export async function performPhase(execution: Execution, uploads: Uploads): Promise<void> {
  const { phase } = execution.operation;
  try {
    if (phase === 'removing') await remove(execution);
    else if (phase === 'reverting') await revert(execution);
    else if (phase === 'switching') await switchOver(execution);
    else if (phase === 'preparing') await prepare(execution, uploads);
    else if (phase === 'stopping') await stopClients(execution);
    // The stream of a dump lives only in the execution that began these phases.
    else throw new ShoalError('host-unreachable', msg('databases.steward-lost'));
  } catch (error) {
    if (!(error instanceof ShoalError)) throw error;
    await fail(execution, error);
  }
}

function fail(execution: Execution, error: ShoalError): Promise<void> {
  const { id, phase } = execution.operation;
  const problem = problemOfError(error, id);
  if (phase === 'removing') return end(execution, problem);
  return execution.update({ phase: 'reverting', problem, cancelRequested: false, hasSwitched: phase === 'switching' });
}

const end = (execution: Execution, problem: Problem | undefined, others: () => readonly Write[] = () => []) =>
  execution.write((operation) => [
    operationWrite(endOperation(operation, problem, execution.deps.clock.nowMs())),
    ...others(),
  ]);

/** Stores a phase that cannot be repeated, and continues in it. */
async function enter(
  execution: Execution,
  phase: DatabaseOperationRecord['phase'],
  work: (next: Execution) => Promise<void>,
) {
  const { deps, database, operation, signal } = execution;
  await execution.update({ phase });
  const next = new Execution(deps, database, { ...operation, phase }, signal);
  await work(next).catch((error: unknown) => (error instanceof ShoalError ? fail(next, error) : Promise.reject(error)));
}

/** Returns what an import or an upgrade starts from and leads to. */
function planOf({ deps, database, operation }: Execution) {
  const { id, from, to } = operation;
  if (from === undefined || to === undefined) throw new Error(`the operation ${id} replaces no data`);
  const app = readApp(deps.records, database.stack, database.name);
  const old = app && readVersion(deps.records, app, from.appVersion);
  if (old === undefined) {
    const names = { stack: database.stack, app: database.name, version: from.appVersion };
    throw new ShoalError('not-found', msg('apps.version-not-found', names));
  }
  const onApp = { stack: database.stack, app: database.name, cluster: from.cluster };
  return { ...helpersOf(operation), old, to, onApp, spec: withData(old.spec, database, to) };
}

const pinOf = ({ resolvedImage, platforms }: Pick<Version, 'resolvedImage' | 'platforms'>) => ({
  ...(resolvedImage && { resolvedImage }),
  ...(platforms && { platforms }),
});

function deploy(execution: Execution, fields: Omit<CommandOf<'app.deploy'>, 'kind'>): Promise<void> {
  // A recovery, or the load of a large append-only file, may take as long as the app's own policy allows.
  const { healthyDeadlineMs } = readApp(execution.deps.records, fields.stack, execution.database.name)?.rollout ?? {};
  const rollout = healthyDeadlineMs === undefined ? {} : { rollout: { healthyDeadlineMs } };
  return execution.perform(`deploy ${fields.app}`, { kind: 'app.deploy', replicas: 1, ...rollout, ...fields });
}

/** Starts an empty server on a new volume, while the database still serves. */
async function prepare(execution: Execution, uploads: Uploads): Promise<void> {
  const { deps, database, operation } = execution;
  const { stack } = database;
  const { target, to, onApp, spec } = planOf(execution);
  const plannedHostId = currentCopy(deps.records, stack, database.volume)?.hostId;
  await execution.perform('volume', {
    kind: 'volume.create',
    stack,
    volume: to.volume,
    ...(plannedHostId && { plannedHostId }),
  });
  await deploy(execution, { ...onApp, app: target, spec: isolated(spec, to.volume), ...pinOf(to) });
  if (operation.kind === 'database-upgrade') return execution.update({ phase: 'stopping' });
  const slot = uploads.open(operation.id);
  try {
    await enter(execution, 'waiting', async (waiting) => {
      const file = await within(waiting, UPLOAD_WAIT_MS, () => slot.file);
      if (file === undefined)
        throw new ShoalError('timeout', msg('databases.no-upload', { seconds: UPLOAD_WAIT_MS / 1_000 }));
      await load(waiting, () => file, slot.close);
    });
  } finally {
    slot.close(new ShoalError('conflict', msg('databases.not-waiting', { id: operation.id })));
  }
}

/** Replaces the database with a server that no client can reach, so that the dump has every acknowledged write. */
async function stopClients(execution: Execution): Promise<void> {
  const { source, old, onApp } = planOf(execution);
  await execution.perform('stop', { kind: 'app.undeploy', ...onApp });
  await deploy(execution, {
    ...onApp,
    app: source,
    spec: isolated(old.spec, execution.database.volume),
    ...pinOf(old),
  });
  const server = await awaitServer(execution, source);
  await load(execution, (signal) => execution.deps.tasks.dump(server, signal));
}

async function within<T>(execution: Execution, timeoutMs: number, find: () => T | undefined): Promise<T | undefined> {
  const { clock } = execution.deps;
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  await execution.until(() => find() !== undefined || clock.monotonicMs() >= deadlineMs);
  return find();
}

async function awaitServer(execution: Execution, app: string): Promise<Server> {
  const { deps, database, actor } = execution;
  const server = await within(execution, SERVER_WAIT_MS, () => serverOf(deps, { ...database, name: app }, actor));
  if (server !== undefined) return server;
  throw new ShoalError('conflict', msg('databases.not-running', { database: fullNameOf({ ...database, name: app }) }));
}

/** Streams a dump into the new server. */
async function load(
  before: Execution,
  open: (signal: AbortSignal) => Bytes,
  onError: (error: unknown) => void = ignore,
): Promise<void> {
  const server = await awaitServer(before, helpersOf(before.operation).target);
  await enter(before, 'loading', async (execution) => {
    const { clock, tasks } = execution.deps;
    const stop = new AbortController();
    const signal = AbortSignal.any([execution.signal, stop.signal]);
    let bytes = 0;
    async function* counted() {
      for await (const chunk of open(signal)) {
        bytes += chunk.length;
        yield chunk;
      }
    }
    async function report() {
      for (await pause(clock, PROGRESS_MS, signal); !signal.aborted; await pause(clock, PROGRESS_MS, signal)) {
        execution.checkCancel();
        if (bytes !== execution.operation.bytes) await execution.update({ bytes }).catch(ignore);
      }
      throw new Interrupted();
    }
    try {
      await Promise.race([tasks.load(server, counted(), signal), report()]);
    } catch (error) {
      onError(error);
      throw error;
    } finally {
      stop.abort();
    }
    await execution.write((operation) => {
      if (operation.cancelRequested !== true) return [operationWrite({ ...operation, phase: 'switching', bytes })];
      const problem = problemOf('cancelled', msg('apps.cancelled'), operation.id);
      return [operationWrite({ ...operation, phase: 'reverting', problem, cancelRequested: false })];
    });
  });
}

async function removeHelpers(execution: Execution): Promise<void> {
  const { stack } = execution.database;
  for (const app of Object.values(helpersOf(execution.operation)))
    await execution.perform(`delete ${app}`, { kind: 'app.delete', stack, app });
}

/** Starts the database on the new volume. An undeploy first leaves no rollout that could return to the old one by itself. */
async function switchOver(execution: Execution): Promise<void> {
  const { deps, database } = execution;
  const { stack, volume } = database;
  const { old, to, onApp, spec } = planOf(execution);
  const { extraImages, extraPlatforms } = old;
  await removeHelpers(execution);
  // If this phase is repeated, the new server may already be taking writes.
  if (deployedVersionOf(deps.records, database)?.version.number === old.number)
    await execution.perform('stop', { kind: 'app.undeploy', ...onApp });
  const schedule = deps.records.get(scheduleRecords.key(stack, volume));
  if (schedule !== undefined) {
    const { updatedAt: _updatedAt, ...policy } = schedule;
    await execution.perform('schedule', { kind: 'snapshot.schedule', ...policy, volume: to.volume });
  }
  const { standbyIntervalMs = 0, autoFailover = false } = readVolume(deps.records, stack, volume) ?? {};
  if (standbyIntervalMs > 0) {
    const settings = { standbyIntervalMs, autoFailover: autoFailover && canFailOverAutomatically(deps.records) };
    await execution.perform('standby', { kind: 'volume.update', stack, volume: to.volume, ...settings });
  }
  const extras = { ...(extraImages && { extraImages }), ...(extraPlatforms && { extraPlatforms }) };
  await deploy(execution, { ...onApp, spec, ...pinOf(to), ...extras });
  // From here on, clients have written to the new volume, so nothing may revert.
  if (schedule !== undefined)
    await execution
      .perform('unschedule', { kind: 'snapshot.unschedule', stack, volume })
      .catch((error: unknown) => (error instanceof ShoalError ? undefined : Promise.reject(error)));
  if (standbyIntervalMs > 0)
    await execution
      .perform('no-standby', { kind: 'volume.update', stack, volume, standbyIntervalMs: 0 })
      .catch((error: unknown) => (error instanceof ShoalError ? undefined : Promise.reject(error)));
  await end(execution, undefined, () => {
    const keptVolumes = [...keptVolumesOf(deps.records, database), { ...dataOf(database), image: old.spec.image }];
    return [databaseWrite({ ...database, ...dataOf(to), keptVolumes })];
  });
}

/** Starts the database on its old volume again, and keeps trying until that works or a user cancels. */
async function revert(execution: Execution): Promise<void> {
  const { deps, database, operation } = execution;
  const { id, from, to, hasSwitched, attempt = 0, problem: cause } = operation;
  if (from === undefined || to === undefined || cause === undefined)
    throw new Error(`the operation ${id} cannot revert`);
  const { stack, name } = database;
  const onApp = { stack, app: name, cluster: from.cluster };
  let outcome = msg('databases.reverted');
  try {
    const resumeMs = deps.clock.monotonicMs() + Math.min(REVERT_PAUSE_MAX_MS, 5_000 * attempt);
    await execution.until(() => deps.clock.monotonicMs() >= resumeMs);
    await removeHelpers(execution);
    const isOnOldVolume = deployedVersionOf(deps.records, database)?.version.number === from.appVersion;
    if (!isOnOldVolume) await execution.perform('stop', { kind: 'app.undeploy', ...onApp });
    await deploy(execution, { ...onApp, version: from.appVersion });
  } catch (error) {
    if (!(error instanceof ShoalError)) throw error;
    if (execution.operation.cancelRequested !== true) return execution.update({ attempt: attempt + 1 });
    outcome = msg('databases.not-reverted', { database: fullNameOf(database), version: from.appVersion });
  }
  // Clients may have written to the new volume before its server failed.
  const isKept =
    hasSwitched === true ||
    (await execution.perform('volume', { kind: 'volume.delete', stack, volume: to.volume }).then(
      () => false,
      (error: unknown) => (error instanceof ShoalError ? true : Promise.reject(error)),
    ));
  const lines = [
    fromDetail(cause),
    outcome,
    ...(isKept ? [msg('databases.new-volume-kept', { volume: to.volume })] : []),
  ];
  const kept = (): DatabaseRecord => ({
    ...database,
    keptVolumes: [...keptVolumesOf(deps.records, database), dataOf(to)],
  });
  await end(execution, problemOf(cause.code, msg('common.lines', { lines }), id), () =>
    isKept ? [databaseWrite(kept())] : [],
  );
}

/** Removes the app. The password and the record go last, and only with the data. */
async function remove(execution: Execution): Promise<void> {
  const { deps, database, operation, actor } = execution;
  const { stack, name, passwordSecret: secret } = database;
  const image = deployedVersionOf(deps.records, database)?.version.spec.image ?? database.image;
  if (image !== database.image) await execution.write(() => [databaseWrite({ ...database, image })]);
  await execution.perform('app', { kind: 'app.delete', stack, app: name });
  await execution.until(() => readApp(deps.records, stack, name)?.state !== 'deleting');
  if (operation.deletedVolumes === undefined) return end(execution, undefined);
  for (const volume of operation.deletedVolumes)
    await execution.perform(volume, { kind: 'volume.delete', stack, volume });
  await end(execution, undefined, () => {
    // A password that another app uses stays as an ordinary secret.
    const deletion = deleteSecret({ kind: 'secret.delete', stack, secret }, deps.records, localContext(deps, actor));
    return [{ key: databaseRecords.key(stack, name), value: undefined }, ...(deletion.ok ? deletion.writes : [])];
  });
}
