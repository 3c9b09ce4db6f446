import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { DatabaseRecord } from '../../../protocol/schemas/data/database.ts';
import type { SequentialRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { Version, VersionSpec } from '../../../protocol/schemas/workloads/version.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import { sendToAllHosts } from '../../foundation/hosts/send-to-all-hosts.ts';
import type { Bytes } from '../../foundation/mesh/byte-streams.ts';
import { findStep } from '../../foundation/operations/core/steps.ts';
import type { Progress } from '../../foundation/operations/host-tasks.ts';
import { defineHostTask } from '../../foundation/operations/host-tasks.ts';
import type { Op } from '../../foundation/operations/op.ts';
import type { OperationKind } from '../../foundation/operations/operation-kind.ts';
import { defineOperation } from '../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import type { StepOptions } from '../../foundation/operations/steps.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import { inTurn } from '../../stacks/deploys/delete-parts.ts';
import { currentCopy, readVolume } from '../../storage/volumes/core/copies.ts';
import type { Replacement } from '../../storage/volumes/core/database-owners.ts';
import {
  databaseImport,
  databaseUpgrade,
  primaryVolumeOf,
  readDatabase,
} from '../../storage/volumes/core/database-owners.ts';
import { canFailOverAutomatically } from '../../storage/volumes/core/standby-copies.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import { resolveSpec } from '../../workloads/apps/routes/resolve-image.ts';
import { stewardKeyOf } from '../../workloads/secrets/records.ts';
import { Server } from './container-tasks.ts';
import { databaseWrite, dataOf, deployedVersionOf, fullNameOf, keptVolumesOf } from './core/databases.ts';
import { helpersOf, isolated, withData } from './core/specs.ts';
import type { DatabasesDeps } from './deps.ts';
import { currentOf, toSingleServer } from './ha/conversion.ts';
import { checkHosts } from './ha/convert-database.ts';
import { asSingleServer } from './ha/core/specs.ts';
import { replicateAgain } from './ha/replicate-again.ts';
import { LoadTarget } from './import/load-dump.ts';
import { linkedNameOf, loadUpload } from './import/load-upload.ts';
import { restartClients } from './passwords/restart-clients.ts';
import { serverOf } from './server-of.ts';

const UPLOAD_WAIT_MS = 120_000;
const SERVER_WAIT_MS = 30_000;
const REVERT_PAUSE_MAX_MS = 60_000;
/** A server may build indexes for hours after the last byte. Users can cancel. */
const LOAD = { timeoutMs: Number.POSITIVE_INFINITY };

/** A minority must not return to the old volume while the majority switches to the new one. */
export const onSteward = { stewardKey: ({ stack = '' }) => stewardKeyOf(stack), quorum: 'majority' } as const;

const copyDatabase = defineHostTask('databases.copy', {
  input: Type.Object({ from: Server, to: Server, target: LoadTarget }),
  result: Type.Null(),
  isOnce: true,
});

/** Moves a database to a new major version. It dumps from a server that no client can reach, so the dump has every write. */
export function upgradeDatabase(deps: DatabasesDeps): OperationKind {
  const { hostTasks, tasks, view, hostId } = deps;
  hostTasks.serve(copyDatabase, async ({ from, to, target }, { signal, progress }) => {
    await tasks.load(to, target, counted(tasks.dump(from, signal), progress), signal);
    return null;
  });
  return defineOperation(databaseUpgrade, {
    ...onSteward,
    async retry({ stack = '', input: { database, to } }, { actor, signal }) {
      const command = { kind: 'database.upgrade', stack, database, image: to.image } as const;
      return { ...command, ...(await resolveSpec(deps.platform, command, { actor, stack, signal })) };
    },
    async run(op) {
      const replacer = new DataReplacer(deps, op);
      const { database, from, to } = op.input;
      const { source, target } = helpersOf(op.record.id, database);
      await replacer.startNewServer();
      await replacer.leaveReplicas();
      op.undo(`start-again ${database}`, (step) => replacer.startOnOldVolume(step), untilItWorks);
      await op.command(`stop ${database}`, { kind: 'app.undeploy', ...replacer.onApp });
      await replacer.startTemporary(source, from.volume, () => replacer.oldVersion);
      await op.step(
        `copy-data ${to.volume}`,
        async (step) => {
          const servers = await step.step('check servers', async (inner) => {
            const [from, to] = [await replacer.serverOf(inner, source), await replacer.serverOf(inner, target)];
            // A member passes the dump on for a worker.
            return { from, to, hostId: view.isWorker(to.hostId) ? hostId : to.hostId };
          });
          const { user, databaseName } = replacer.database;
          const copy = { user, databaseName, version: to.version, mode: 'copy' } as const;
          await step.onHost(servers.hostId, copyDatabase, { from: servers.from, to: servers.to, target: copy });
        },
        LOAD,
      );
      await replacer.switchOver([source, target]);
      await replacer.replicate();
    },
  });
}

/** Replaces the data of a database with an uploaded dump. The database serves its old data until that has been loaded. */
export const importDatabase = (deps: DatabasesDeps): OperationKind =>
  defineOperation(databaseImport, {
    ...onSteward,
    canRetry: () => false,
    retry() {
      throw new ShoalError('conflict', msg('databases.send-dump-again'));
    },
    async run(op) {
      const replacer = new DataReplacer(deps, op);
      const { id } = op.record;
      const { target } = helpersOf(id, op.input.database);
      await replacer.startNewServer();
      const loaded = await op.step(
        'load-dump',
        async (step) => {
          const server = await replacer.serverOf(step, target);
          const slot = deps.uploads.open(id);
          try {
            const file = await step.wait(msg('databases.waiting-for-dump'), () => slot.file, {
              timeoutMs: UPLOAD_WAIT_MS,
            });
            const upload = { server, database: replacer.database, chosenName: op.input.chosenName };
            const dump = counted(file, (progress) => step.progress(progress));
            const { loaded, notes } = await loadUpload(deps.tasks, { ...upload, file: dump }, step.signal);
            for (const note of notes) op.note(note);
            return loaded;
          } catch (error) {
            slot.close(
              error instanceof ShoalError ? error : new ShoalError('conflict', msg('databases.not-waiting', { id })),
            );
            throw error;
          }
        },
        // The upload ends with the steward that receives it.
        { ...LOAD, isOnce: true },
      );
      replacer.databaseName = await linkedNameOf(op, loaded);
      await replacer.leaveReplicas();
      await replacer.switchOver([target]);
      await inTurn(
        () => replacer.replicate(),
        () => replacer.moveLinks(),
      );
    },
  });

async function* counted(dump: Bytes, progress: (progress: Progress) => void): Bytes {
  let bytes = 0;
  for await (const chunk of dump) {
    bytes += chunk.length;
    progress({ bytes });
    yield chunk;
  }
}

/** A stopped database is an outage, so only a user ends the attempts to start it. */
export const untilItWorks: StepOptions = { retry: (_error, attempt) => Math.min(REVERT_PAUSE_MAX_MS, 5_000 * attempt) };

type Runnable = Pick<Version, 'resolvedImage' | 'platforms' | 'extraImages' | 'extraPlatforms'> & {
  readonly spec: VersionSpec;
};

/** The steps that imports and upgrades share. */
class DataReplacer {
  readonly onApp;
  /** The database that the links use on the new volume. */
  databaseName: string;
  readonly #deps: DatabasesDeps;
  readonly #op: Op<Replacement>;
  /** The version of the app on the old volume. */
  #appVersion: number;

  constructor(deps: DatabasesDeps, op: Op<Replacement>) {
    this.#deps = deps;
    this.#op = op;
    this.databaseName = op.input.to.databaseName;
    this.#appVersion = op.input.from.appVersion;
    this.onApp = { stack: op.stack, app: op.input.database, cluster: op.input.from.cluster };
  }

  /** The version that a failure returns to. @throws ShoalError not-found */
  get oldVersion(): Version {
    const { records } = this.#deps;
    const { stack, app: name } = this.onApp;
    const version = this.#appVersion;
    const app = readApp(records, stack, name);
    const old = app && readVersion(records, app, version);
    if (old === undefined)
      throw new ShoalError('not-found', msg('apps.version-not-found', { stack, app: name, version }));
    return old;
  }

  /** Starts an empty server on a new volume, while the database still serves. */
  async startNewServer(): Promise<void> {
    const [op, { records }] = [this.#op, this.#deps];
    const { stack } = op;
    const { database, from, to } = op.input;
    await op.step(`check ${database}`, () => {
      // A member that was cut off may have accepted the operation.
      if (this.database.volume !== from.volume || !this.#isOnOldVolume || readVolume(records, stack, to.volume))
        throw new ShoalError('conflict', msg('databases.changed', { database: fullNameOf(this.database) }));
    });
    if (op.input.ha)
      await op.step('check replica hosts', (step) => checkHosts(this.#deps, this.database, this.#newVersion, step));
    op.atEnd((record) => this.#finish(record));
    op.undo(`delete-volume ${to.volume}`, (step) => step.run({ kind: 'volume.delete', stack, volume: to.volume }));
    await op.step(`create-volume ${to.volume}`, (step) => {
      const plannedHostId = currentCopy(records, stack, primaryVolumeOf(this.database))?.hostId;
      return step.run({ kind: 'volume.create', stack, volume: to.volume, ...(plannedHostId && { plannedHostId }) });
    });
    await this.startTemporary(helpersOf(op.record.id, database).target, to.volume, () => this.#newVersion);
  }

  /** Converts a highly available database to a single server, so that the volume that it keeps has the data of its primary. */
  async leaveReplicas(): Promise<void> {
    const [deps, op] = [this.#deps, this.#op];
    if (op.input.ha === undefined) return;
    this.#replicateAfterFailure();
    const convert = async (step: StepScope) => {
      await toSingleServer(deps, step, this.database, 'refuse');
      return currentOf(deps, this.database).version.number;
    };
    this.#appVersion = await op.step(`leave-replicas ${op.input.database}`, convert, { isUninterruptible: true });
  }

  /** Converts it again. Clients have written to the new data by now, so a failure does not return to the old. */
  async replicate(): Promise<void> {
    const op = this.#op;
    const { ha, database, to } = op.input;
    if (ha === undefined) return;
    await op.commit();
    const failure = await failureOf(
      op.step(`replicate ${database}`, async (step) => {
        await step.write(() => this.#finish(op.record));
        await replicateAgain(this.#deps, step, this.database, ha);
      }),
    );
    if (failure === undefined) return;
    op.note(msg('databases.switched', { image: to.image, volume: to.volume }));
    throw failure;
  }

  #replicateAfterFailure(): void {
    const { ha, database } = this.#op.input;
    if (ha)
      this.#op.undo(`replicate ${database}`, (step) => replicateAgain(this.#deps, step, this.database, ha), {
        isUninterruptible: true,
      });
  }

  /** Starts a server without a network. */
  async startTemporary(app: string, volume: string, versionOf: () => Runnable): Promise<void> {
    const op = this.#op;
    op.undo(`delete-temporary ${app}`, (step) => step.run({ kind: 'app.delete', stack: op.stack, app }), untilItWorks);
    await op.step(`start ${app}`, (step) => {
      const { spec, resolvedImage, platforms } = versionOf();
      const pin = { ...(resolvedImage && { resolvedImage }), ...(platforms && { platforms }) };
      return this.#deploy(step, { app, spec: isolated(spec, volume), ...pin });
    });
  }

  serverOf(step: StepScope, app: string): Promise<Server> {
    const database = { ...this.database, name: app };
    const what = msg('databases.waiting-for-server', { database: fullNameOf(database) });
    return step.wait(what, () => serverOf(this.#deps, database, step.actor), { timeoutMs: SERVER_WAIT_MS });
  }

  /** Starts the database on the new volume. Clients may write to that from here on, so it is kept even if its server fails. */
  async switchOver(temporary: readonly string[]): Promise<void> {
    const op = this.#op;
    const { stack } = op;
    const { database, from, to } = op.input;
    for (const app of temporary) await op.command(`delete-app ${app}`, { kind: 'app.delete', stack, app });
    await op.commit();
    this.#replicateAfterFailure();
    op.undo(`start-again ${database}`, (step) => this.startOnOldVolume(step), untilItWorks);
    await op.step(`copy-settings ${to.volume}`, (step) => this.#copySettings(step));
    await op.step(`start ${database}`, async (step) => {
      // A rollout could return to the old volume by itself.
      await step.run({ kind: 'app.undeploy', ...this.onApp });
      const { spec, resolvedImage, platforms, extraImages, extraPlatforms } = this.#newVersion;
      const pin = { ...(resolvedImage && { resolvedImage }), ...(platforms && { platforms }) };
      await this.#deploy(step, {
        spec,
        ...pin,
        ...(extraImages && { extraImages }),
        ...(extraPlatforms && { extraPlatforms }),
      });
      step.summary = { message: msg('databases.switched', { image: to.image, volume: to.volume }) };
    });
    const failure = await failureOf(
      op.step(`retire-volume ${from.volume}`, async (step) => {
        const { volume } = from;
        const { records } = this.#deps;
        if (readVolume(records, stack, volume)?.standbyIntervalMs)
          await step.run({ kind: 'volume.update', stack, volume, standbyIntervalMs: 0 });
      }),
    );
    if (failure !== undefined) op.note(failure.codedMessage);
  }

  /** Gives the linked apps the new connection string, if it has changed. */
  async moveLinks(): Promise<void> {
    const op = this.#op;
    const names = { from: op.input.to.databaseName, to: this.databaseName };
    if (names.from === names.to) return;
    const failure = await failureOf(
      op.step('restart-clients', async (step) => {
        await step.write(() => this.#finish(op.record));
        op.note(msg('databases.links-moved', names));
        await sendToAllHosts(this.#deps, databaseWrite(this.database).key, step);
        await restartClients(this.#deps, step, this.database);
      }),
    );
    if (failure !== undefined) op.note(msg('databases.links-not-moved', { reason: failure.codedMessage }));
  }

  async startOnOldVolume(step: StepScope): Promise<void> {
    if (!this.#isOnOldVolume) await step.run({ kind: 'app.undeploy', ...this.onApp });
    await this.#deploy(step, { version: this.#appVersion });
  }

  get database(): DatabaseRecord {
    const { stack, app: name } = this.onApp;
    const database = readDatabase(this.#deps.records, stack, name);
    if (database === undefined)
      throw new ShoalError('not-found', msg('databases.not-found', { database: `${stack}/${name}` }));
    return database;
  }

  get #isOnOldVolume(): boolean {
    const { stack, app: name } = this.onApp;
    return deployedVersionOf(this.#deps.records, { stack, name })?.version.number === this.#appVersion;
  }

  get #newVersion(): Runnable {
    const { resolvedImage: _image, platforms: _platforms, spec, ...old } = this.oldVersion;
    const to = { ...this.#op.input.to, databaseName: this.databaseName };
    return { ...old, ...to, spec: withData(asSingleServer(spec, this.database), this.database, to) };
  }

  #deploy(step: StepScope, fields: Partial<CommandOf<'app.deploy'>>): Promise<void> {
    // A recovery, or the load of a large append-only file, may take as long as the app's own policy allows.
    const { healthyDeadlineMs } = readApp(this.#deps.records, this.onApp.stack, this.onApp.app)?.rollout ?? {};
    const rollout = healthyDeadlineMs === undefined ? {} : { rollout: { healthyDeadlineMs } };
    return step.run({ kind: 'app.deploy', ...this.onApp, replicas: 1, ...rollout, ...fields });
  }

  async #copySettings(step: StepScope): Promise<void> {
    const { records } = this.#deps;
    const { stack } = this.onApp;
    const { from, to } = this.#op.input;
    const old = readVolume(records, stack, from.volume);
    const {
      standbyIntervalMs = 0,
      autoFailover = false,
      backup = true,
      backupMode = 'pause',
      backupCommand = [],
    } = old ?? {};
    if (!backup || backupMode !== 'pause' || backupCommand.length > 0)
      await step.run(
        { kind: 'volume.update', stack, volume: to.volume, backup, backupMode, backupCommand },
        { key: 'backup' },
      );
    const settings = { standbyIntervalMs, autoFailover: autoFailover && canFailOverAutomatically(records) };
    const delay = old?.failoverDelayMs !== undefined && { failoverDelayMs: old.failoverDelayMs };
    if (standbyIntervalMs > 0)
      await step.run({ kind: 'volume.update', stack, volume: to.volume, ...settings, ...delay });
  }

  /** The record names the new volume only once the database is healthy on it. It lists the other one, if that exists. */
  #finish({ problem, isCommitted, steps }: SequentialRecord): Write[] {
    const [op, { records }] = [this.#op, this.#deps];
    const to = { ...op.input.to, databaseName: this.databaseName };
    const database = readDatabase(records, op.stack, op.input.database);
    if (database === undefined || database.volume === to.volume) return [];
    const kept = keptVolumesOf(records, database);
    if (problem === undefined) {
      const old = { ...dataOf(database), image: this.oldVersion.spec.image };
      const { pgdata: _, ...others } = database;
      return [databaseWrite({ ...others, ...dataOf(to), keptVolumes: [...kept, old] })];
    }
    const isDown = (findStep(steps, `start-again ${database.name}`)?.state ?? 'done') !== 'done';
    const names = { database: fullNameOf(database), version: this.#appVersion };
    op.note(isDown ? msg('databases.not-reverted', names) : msg('databases.reverted'));
    if (!isCommitted && findStep(steps, `delete-volume ${to.volume}`)?.state === 'done') return [];
    op.note(msg('databases.new-volume-kept', { volume: to.volume }));
    return [databaseWrite({ ...database, keptVolumes: [...kept, dataOf(to)] })];
  }
}
