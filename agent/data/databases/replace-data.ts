import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { withoutUndefined } from '../../../protocol/foundation/setting-reader.ts';
import { type HostId, ulid } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { DatabaseContents, DatabaseRecord } from '../../../protocol/schemas/data/database.ts';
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
import { failureOf, NO_TIMEOUT } from '../../foundation/operations/steps.ts';
import { inTurn } from '../../stacks/deploys/delete-parts.ts';
import {
  type CopyRef,
  copiesOf,
  copyKey,
  currentCopy,
  readVolume,
  runningOperationOf,
} from '../../storage/volumes/core/copies.ts';
import { changeCopies } from '../../storage/volumes/core/copy-writes.ts';
import type { Replacement } from '../../storage/volumes/core/database-owners.ts';
import {
  contentsOf,
  databaseImport,
  databaseUpgrade,
  primaryVolumeOf,
  readDatabase,
  singleServerOf,
  temporaryNamesOf,
} from '../../storage/volumes/core/database-owners.ts';
import { stewardKeyOf, volumeRecords } from '../../storage/volumes/records.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import { resolveSpec } from '../../workloads/apps/routes/resolve-image.ts';
import { Server } from './container-tasks.ts';
import { dataOriginOf, deployedVersionOf, fullNameOf, recordImage } from './core/databases.ts';
import { isolated, withData } from './core/specs.ts';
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

/** A minority must not return to the old data while the majority switches to the new. */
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
      const { database, to } = op.input;
      const { source, target } = replacer.temporary;
      await replacer.startNewServer();
      await replacer.leaveReplicas();
      op.undo(`start-again ${database}`, (step) => replacer.startOnOldData(step), untilItWorks);
      await op.command(`stop ${database}`, { kind: 'app.undeploy', ...replacer.onApp });
      await replacer.startTemporary(source, () => replacer.oldServer);
      await op.step(
        `copy-data ${replacer.temporary.volume}`,
        async (step) => {
          const servers = await step.step('check servers', async (inner) => {
            const from = await replacer.serverOf(inner, source);
            const to = await replacer.serverOf(inner, target);
            // A member passes the dump on for a worker.
            return { from, to, hostId: view.taskHostOf(to.hostId, hostId) };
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
      const { target } = replacer.temporary;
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
  readonly temporary;
  /** The database that the links use in the new data. */
  databaseName: string;
  readonly #deps: DatabasesDeps;
  readonly #op: Op<Replacement>;
  /** The version of the app on the old data. */
  #appVersion: number;
  /** The copy that the switch replaces, and that a failure returns to. */
  #oldCopyId: string | undefined;

  constructor(deps: DatabasesDeps, op: Op<Replacement>) {
    this.#deps = deps;
    this.#op = op;
    this.temporary = temporaryNamesOf(op.record.id, op.input.database);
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

  /** The database's server, without its clients. */
  get oldServer(): Runnable {
    return { ...this.oldVersion, spec: isolated(this.oldVersion.spec, this.database.volume) };
  }

  /** Starts an empty server on a temporary volume, while the database still serves. */
  async startNewServer(): Promise<void> {
    const op = this.#op;
    const { records } = this.#deps;
    const { stack } = op;
    const { target, volume } = this.temporary;
    await op.step(`check ${op.input.database}`, async (step) => {
      // A member that was cut off may have accepted the operation.
      const isSameData = op.input.from.originId === this.#originId;
      if (!isSameData || !this.#isOnOldVersion || readVolume(records, stack, volume))
        throw new ShoalError('conflict', msg('databases.changed', { database: fullNameOf(this.database) }));
      await step.write(() => recordImage(records, this.database));
    });
    if (op.input.ha)
      await op.step('check replica hosts', (step) => checkHosts(this.#deps, this.database, this.#newVersion(), step));
    op.atEnd((record) => this.#report(record));
    this.#deleteVolumeAfterFailure();
    await op.step(`create-volume ${volume}`, (step) => {
      const plannedHostId = currentCopy(records, stack, primaryVolumeOf(this.database))?.hostId;
      return step.run({ kind: 'volume.create', stack, volume, ...(plannedHostId && { plannedHostId }) });
    });
    await this.startTemporary(target, () => {
      const version = this.#newVersion(volume);
      return { ...version, spec: isolated(version.spec, volume) };
    });
  }

  #deleteVolumeAfterFailure(): void {
    const { stack } = this.#op;
    const { volume } = this.temporary;
    this.#op.undo(`delete-volume ${volume}`, (step) => step.run({ kind: 'volume.delete', stack, volume }));
  }

  /** Converts a highly available database to a single server, so that the old copy has the data of its primary. */
  async leaveReplicas(): Promise<void> {
    const deps = this.#deps;
    const op = this.#op;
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
    const { ha, database } = op.input;
    if (ha === undefined) return;
    await op.commit();
    const failure = await failureOf(
      op.step(`replicate ${database}`, (step) => replicateAgain(this.#deps, step, this.database, ha)),
    );
    if (failure === undefined) return;
    op.note(this.#switched);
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
  async startTemporary(app: string, versionOf: () => Runnable): Promise<void> {
    const op = this.#op;
    op.undo(`delete-temporary ${app}`, (step) => step.run({ kind: 'app.delete', stack: op.stack, app }), untilItWorks);
    await op.step(`start ${app}`, (step) => {
      const { spec, resolvedImage, platforms } = versionOf();
      const pin = { ...(resolvedImage && { resolvedImage }), ...(platforms && { platforms }) };
      return this.#deploy(step, { app, spec, ...pin });
    });
  }

  serverOf(step: StepScope, app: string): Promise<Server> {
    const database = { ...this.database, name: app };
    const what = msg('databases.waiting-for-server', { database: fullNameOf(database) });
    return step.wait(what, () => serverOf(this.#deps, database, step.actor), { timeoutMs: SERVER_WAIT_MS });
  }

  /** Starts the database on the new data. Clients may write to that from here on, so it is kept even if its server fails. */
  async switchOver(temporary: readonly string[]): Promise<void> {
    const op = this.#op;
    const { stack } = op;
    const { database } = op.input;
    for (const app of temporary) await op.command(`delete-app ${app}`, { kind: 'app.delete', stack, app });
    await op.commit();
    this.#deleteVolumeAfterFailure();
    this.#replicateAfterFailure();
    op.undo(`start-again ${database}`, (step) => this.startOnOldData(step), untilItWorks);
    this.#oldCopyId = await op.step('confirm-switch', (step) => this.#stopServer(step), NO_TIMEOUT);
    await op.step('switch-data', (step) => this.#useNewData(step));
    await op.step(`start ${database}`, async (step) => {
      const { spec, resolvedImage, platforms, extraImages, extraPlatforms } = this.#newVersion();
      await this.#deploy(step, {
        spec,
        ...withoutUndefined({ resolvedImage, platforms, extraImages, extraPlatforms }),
      });
      step.summary = { message: this.#switched };
    });
  }

  /** Returns the ID of the current copy. The app is undeployed, because a rollout could start its old version again by itself. */
  async #stopServer(step: StepScope): Promise<string | undefined> {
    const { records, view, volumeHost } = this.#deps;
    const { stack, name, volume } = this.database;
    await step.run({ kind: 'app.undeploy', ...this.onApp });
    // An undeploy does not wait for a host without an agent, but the server there still takes writes.
    const mayRun = ({ hostId }: { readonly hostId: HostId }) =>
      !['lost', 'shut-down'].includes(view.faultOf(hostId) ?? '');
    await step.wait(
      msg('stopped-stacks.waiting-for-stop', { apps: [name] }),
      () => !view.containersOf(stack, name).some(mayRun),
    );
    await step.wait(
      msg('databases.waiting-for-volume', { volume }),
      () => !runningOperationOf(records, { stack, name: volume }),
      NO_TIMEOUT,
    );
    await volumeHost.confirmSwitch(step, stack, [volume]);
    return currentCopy(records, stack, volume)?.id;
  }

  /** One write makes the copy of the temporary volume the next generation of the database's own, and says what it holds. */
  async #useNewData(step: StepScope): Promise<void> {
    const { records } = this.#deps;
    const { pgdata: _, ...database } = singleServerOf(this.database);
    const { stack } = database;
    const contents = contentsOf({ ...database, ...this.#op.input.to, databaseName: this.databaseName });
    const temporary = { key: volumeRecords.key(stack, this.temporary.volume), value: undefined };
    const hasSwitched = () => currentCopy(records, stack, database.volume)?.operationId === step.record.id;
    await step.wait(
      msg('catalog.not-synced'),
      () => hasSwitched() || currentCopy(records, stack, this.temporary.volume),
      { timeoutMs: SERVER_WAIT_MS },
    );
    await this.#makeCurrent(step, currentCopy(records, stack, this.temporary.volume), contents, temporary);
  }

  /** Does nothing if an earlier attempt has taken the copy over. */
  async #makeCurrent(step: StepScope, copy: CopyRef | undefined, contents?: DatabaseContents, ...others: Write[]) {
    const { records, clock } = this.#deps;
    const { stack, volume } = this.database;
    const as = { volume, id: ulid(clock.nowMs(), () => clock.random()) };
    const facts = { operationId: step.record.id, database: contents };
    if (copy) await step.write(() => [...changeCopies(records, { do: 'reuse', copy, as, with: facts }), ...others]);
    // Records arrive in any order, and the next step starts the server.
    await sendToAllHosts(this.#deps, copiesOf(records, stack, volume).map(copyKey), step);
  }

  /** Gives the linked apps the new connection string, if it has changed. */
  async moveLinks(): Promise<void> {
    const op = this.#op;
    const names = { from: op.input.to.databaseName, to: this.databaseName };
    if (names.from === names.to) return;
    const failure = await failureOf(
      op.step('restart-clients', async (step) => {
        op.note(msg('databases.links-moved', names));
        await restartClients(this.#deps, step, this.database);
      }),
    );
    if (failure !== undefined) op.note(msg('databases.links-not-moved', { reason: failure.codedMessage }));
  }

  /** Makes the old copy current again if it was replaced, and starts the old version on it. */
  async startOnOldData(step: StepScope): Promise<void> {
    const { records } = this.#deps;
    const { stack, volume } = this.database;
    const old = records.get(copyKey({ stack, volume, id: this.#oldCopyId ?? '' }));
    if (old !== undefined && currentCopy(records, stack, volume)?.operationId === step.record.id) {
      await this.#stopServer(step);
      await this.#makeCurrent(step, old);
    } else if (!this.#isOnOldVersion) await step.run({ kind: 'app.undeploy', ...this.onApp });
    await this.#deploy(step, { version: this.#appVersion });
  }

  get database(): DatabaseRecord {
    const { stack, app: name } = this.onApp;
    const database = readDatabase(this.#deps.records, stack, name);
    if (database === undefined)
      throw new ShoalError('not-found', msg('databases.not-found', { database: `${stack}/${name}` }));
    return database;
  }

  get #isOnOldVersion(): boolean {
    const { stack, app: name } = this.onApp;
    return deployedVersionOf(this.#deps.records, { stack, name })?.version.number === this.#appVersion;
  }

  get #originId(): string | undefined {
    return dataOriginOf(this.#deps.records, this.database);
  }

  get #switched(): Message {
    const { stack, volume } = this.database;
    return msg('databases.switched', { image: this.#op.input.to.image, volume: `${stack}/${volume}` });
  }

  #newVersion(volume = this.database.volume): Runnable {
    const { resolvedImage: _image, platforms: _platforms, spec, ...old } = this.oldVersion;
    const to = { ...this.#op.input.to, volume, databaseName: this.databaseName };
    return { ...old, ...to, spec: withData(asSingleServer(spec, this.database), this.database, to) };
  }

  #deploy(step: StepScope, fields: Partial<CommandOf<'app.deploy'>>): Promise<void> {
    // A recovery, or the load of a large append-only file, may take as long as the app's own policy allows.
    const { healthyDeadlineMs } = readApp(this.#deps.records, this.onApp.stack, this.onApp.app)?.rollout ?? {};
    const rollout = healthyDeadlineMs === undefined ? {} : { rollout: { healthyDeadlineMs } };
    return step.run({ kind: 'app.deploy', ...this.onApp, replicas: 1, ...rollout, ...fields });
  }

  /** Says which data the database has after a failure. */
  #report({ problem, steps }: SequentialRecord): Write[] {
    const op = this.#op;
    const database = readDatabase(this.#deps.records, op.stack, op.input.database);
    if (problem === undefined || database === undefined) return [];
    // A later failure does not go back.
    if (findStep(steps, 'switch-data') && findStep(steps, `start-again ${database.name}`) === undefined) return [];
    const isDown = (findStep(steps, `start-again ${database.name}`)?.state ?? 'done') !== 'done';
    const volume = `${database.stack}/${database.volume}`;
    const names = { database: fullNameOf(database), version: this.#appVersion, volume };
    op.note(isDown ? msg('databases.not-reverted', names) : msg('databases.reverted'));
    if (findStep(steps, 'switch-data')?.state === 'done') op.note(msg('databases.new-data-kept', { volume }));
    return [];
  }
}
