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
import type { Op } from '../../foundation/operations/op.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import type { StepOptions } from '../../foundation/operations/steps.ts';
import { failureOf, LONG_TIMEOUT, STOPS_APPS, USUAL_TIMEOUT } from '../../foundation/operations/steps.ts';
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
  primaryVolumeOf,
  readDatabase,
  singleServerOf,
  temporaryNamesOf,
} from '../../storage/volumes/core/database-owners.ts';
import { volumeRecords } from '../../storage/volumes/records.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import type { Server } from './container-tasks.ts';
import { dataOriginOf, deployedVersionOf, fullNameOf, recordImage } from './core/databases.ts';
import { revertNotesOf } from './core/revert-notes.ts';
import { isolated, withData } from './core/specs.ts';
import type { DatabasesDeps } from './deps.ts';
import { currentOf, toSingleServer } from './ha/conversion.ts';
import { checkHosts } from './ha/convert-database.ts';
import { asSingleServer } from './ha/core/specs.ts';
import { replicateAgain } from './ha/replicate-again.ts';
import { serverOf } from './server-of.ts';

/*
 * The steps that imports and upgrades share. `replace-data.ts` has their order, and the rules of both operations.
 *
 * - Each step adds its undo step first, because it may fail halfway. Undo steps run in reverse order.
 * - `op.commit()` drops all undo steps. The switch commits so that users can no longer cancel, and adds those again that a failure needs.
 * - A new steward builds this object again, and the finished steps return their stored results. So its fields change only outside steps.
 */

const SERVER_WAIT_MS = 30_000;
const REVERT_PAUSE_MAX_MS = 60_000;

/** Retries a step without end. A stopped database is an outage, so only a user ends the attempts to start it. */
export const untilItWorks: StepOptions = { retry: (_error, attempt) => Math.min(REVERT_PAUSE_MAX_MS, 5_000 * attempt) };

/** A spec with its pinned images. */
type Runnable = Pick<Version, 'resolvedImage' | 'platforms' | 'extraImages' | 'extraPlatforms'> & {
  readonly spec: VersionSpec;
};

/** Runs the steps of one import or upgrade. Its public methods are listed in the order in which they run. */
export class DataReplacer {
  /** The names of the temporary apps and of the temporary volume. */
  readonly temporary;
  /** The database that the links use in the new data. An import sets it once it has read the dump. */
  databaseName: string;
  readonly #deps: DatabasesDeps;
  readonly #op: Op<Replacement>;
  /** The fields with which a command names the database's own app. */
  readonly #onApp;
  /** The version of the app on the old data, to which a failure returns. */
  #appVersion: number;
  /** The copy that the switch replaces, and to which a failure returns. */
  #oldCopyId: string | undefined;

  constructor(deps: DatabasesDeps, op: Op<Replacement>) {
    this.#deps = deps;
    this.#op = op;
    this.temporary = temporaryNamesOf(op.record.id, op.input.database);
    this.databaseName = op.input.to.databaseName;
    this.#appVersion = op.input.from.appVersion;
    this.#onApp = { stack: op.stack, app: op.input.database, cluster: op.input.from.cluster };
  }

  /** The database's record as it is now. @throws ShoalError not-found */
  get database(): DatabaseRecord {
    const { stack, app: name } = this.#onApp;
    const database = readDatabase(this.#deps.records, stack, name);
    if (database === undefined)
      throw new ShoalError('not-found', msg('databases.not-found', { database: `${stack}/${name}` }));
    return database;
  }

  /** Starts an empty server on a temporary volume, on the host of the current data. The database still serves. */
  async startNewServer(): Promise<void> {
    const op = this.#op;
    const { stack } = op;
    const { target, volume } = this.temporary;
    await op.step(`check ${op.input.database}`, (step) => this.#checkUnchanged(step));
    if (op.input.ha)
      await op.step('check replica hosts', (step) => checkHosts(this.#deps, this.database, this.#newVersion(), step));
    op.atEnd((record) => this.#reportRevert(record));
    this.#deleteVolumeAfterFailure();
    await op.step(`create-volume ${volume}`, (step) => {
      const plannedHostId = currentCopy(this.#deps.records, stack, primaryVolumeOf(this.database))?.hostId;
      return step.run({ kind: 'volume.create', stack, volume, ...(plannedHostId && { plannedHostId }) });
    });
    await this.#startTemporary(target, () => {
      const version = this.#newVersion(volume);
      return { ...version, spec: isolated(version.spec, volume) };
    });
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

  /** Stops the database, and starts its old version as a temporary app that no client can reach. Only an upgrade does this. */
  async isolateOldServer(): Promise<void> {
    const op = this.#op;
    this.#startAgainAfterFailure();
    await op.command(`stop ${op.input.database}`, { kind: 'app.undeploy', ...this.#onApp }, STOPS_APPS);
    await this.#startTemporary(this.temporary.source, () => {
      const version = this.#oldVersion();
      return { ...version, spec: isolated(version.spec, this.database.volume) };
    });
  }

  /** Waits until the server of a temporary app runs, and returns where it is. */
  serverOf(step: StepScope, app: string): Promise<Server> {
    const database = { ...this.database, name: app };
    const what = msg('databases.waiting-for-server', { database: fullNameOf(database) });
    return step.wait(what, () => serverOf(this.#deps, database, step.actor), { timeoutMs: SERVER_WAIT_MS });
  }

  /**
   * Deletes the temporary apps, and starts the database on the new data. If that start fails, the database returns to its old data.
   * Clients may have written to the new data by then, so it is kept as an old copy.
   */
  async switchOver(temporaryApps: readonly string[]): Promise<void> {
    const op = this.#op;
    const { stack } = op;
    for (const app of temporaryApps) await op.command(`delete-app ${app}`, { kind: 'app.delete', stack, app });
    await op.commit();
    this.#deleteVolumeAfterFailure();
    this.#replicateAfterFailure();
    this.#startAgainAfterFailure();
    this.#oldCopyId = await op.step('confirm-switch', (step) => this.#stopServer(step), {
      ...LONG_TIMEOUT,
      ...STOPS_APPS,
    });
    await op.step('switch-data', (step) => this.#useNewData(step));
    await op.step(`start ${op.input.database}`, (step) => this.#startOnNewData(step));
  }

  /** Makes the database highly available again, if it was. It serves the new data by now, so a failure does not return to the old. */
  async replicate(): Promise<void> {
    const op = this.#op;
    const { ha, database } = op.input;
    if (ha === undefined) return;
    await op.commit();
    const failure = await failureOf(
      op.step(`replicate ${database}`, (step) => replicateAgain(this.#deps, step, this.database, ha)),
    );
    if (failure === undefined) return;
    op.note(this.#switchedMessage());
    throw failure;
  }

  /** A member that was cut off may have accepted the operation, while the others changed the database. @throws ShoalError conflict */
  async #checkUnchanged(step: StepScope): Promise<void> {
    const { records } = this.#deps;
    const { stack, input } = this.#op;
    const isSameData = input.from.originId === dataOriginOf(records, this.database);
    if (!isSameData || !this.#isOnOldVersion() || readVolume(records, stack, this.temporary.volume))
      throw new ShoalError('conflict', msg('databases.changed', { database: fullNameOf(this.database) }));
    await step.write(() => recordImage(records, this.database));
  }

  async #startTemporary(app: string, versionOf: () => Runnable): Promise<void> {
    const op = this.#op;
    op.undo(`delete-temporary ${app}`, (step) => step.run({ kind: 'app.delete', stack: op.stack, app }), untilItWorks);
    await op.step(`start ${app}`, (step) => {
      const { spec, resolvedImage, platforms } = versionOf();
      const pin = { ...(resolvedImage && { resolvedImage }), ...(platforms && { platforms }) };
      return this.#deploy(step, { app, spec, ...pin });
    });
  }

  /**
   * Waits until nothing can write to the current copy, and returns its ID. The app is undeployed, because a failed rollout could start
   * its old version again by itself.
   */
  async #stopServer(step: StepScope): Promise<string | undefined> {
    const { records, view, volumeHost } = this.#deps;
    const { stack, name, volume } = this.database;
    await step.run({ kind: 'app.undeploy', ...this.#onApp });
    // An undeploy does not wait for a host without an agent, but the server there still takes writes.
    const mayRun = ({ hostId }: { readonly hostId: HostId }) =>
      !['lost', 'shut-down'].includes(view.faultOf(hostId) ?? '');
    await step.wait(
      msg('stopped-stacks.waiting-for-stop', { apps: [name] }),
      () => !view.containersOf(stack, name).some(mayRun),
      USUAL_TIMEOUT,
    );
    await step.wait(
      msg('databases.waiting-for-volume', { volume }),
      () => !runningOperationOf(records, { stack, name: volume }),
      LONG_TIMEOUT,
    );
    await volumeHost.confirmSwitch(step, stack, [volume]);
    return currentCopy(records, stack, volume)?.id;
  }

  /** Gives the database the copy of the temporary volume. The same write records what that holds, and deletes the temporary volume. */
  async #useNewData(step: StepScope): Promise<void> {
    const { records } = this.#deps;
    const { pgdata: _, ...database } = singleServerOf(this.database);
    const { stack } = database;
    const contents = contentsOf({ ...database, ...this.#op.input.to, databaseName: this.databaseName });
    const deletion = { key: volumeRecords.key(stack, this.temporary.volume), value: undefined };
    const newCopy = () => currentCopy(records, stack, this.temporary.volume);
    // A new steward may not have the records of either volume yet.
    await step.wait(msg('catalog.not-synced'), () => this.#hasSwitched(step, database) || newCopy(), {
      timeoutMs: SERVER_WAIT_MS,
    });
    await this.#makeCurrent(step, newCopy(), contents, deletion);
  }

  /** Makes a copy the next generation of the database's volume. `copy` is undefined if an earlier attempt has done that already. */
  async #makeCurrent(step: StepScope, copy: CopyRef | undefined, contents?: DatabaseContents, ...others: Write[]) {
    const { records, clock } = this.#deps;
    const { stack, volume } = this.database;
    const as = { volume, id: ulid(clock.nowMs(), () => clock.random()) };
    const facts = { operationId: step.record.id, database: contents };
    if (copy) await step.write(() => [...changeCopies(records, { do: 'reuse', copy, as, with: facts }), ...others]);
    // Records arrive in any order, and the next step starts the server.
    await sendToAllHosts(this.#deps, copiesOf(records, stack, volume).map(copyKey), step);
  }

  async #startOnNewData(step: StepScope): Promise<void> {
    const { spec, resolvedImage, platforms, extraImages, extraPlatforms } = this.#newVersion();
    await this.#deploy(step, { spec, ...withoutUndefined({ resolvedImage, platforms, extraImages, extraPlatforms }) });
    step.summary = { message: this.#switchedMessage() };
  }

  /** Makes the old copy current again if it was replaced, and starts the old version on it. */
  async #startOnOldData(step: StepScope): Promise<void> {
    const { database } = this;
    const { stack, volume } = database;
    const oldCopy = this.#deps.records.get(copyKey({ stack, volume, id: this.#oldCopyId ?? '' }));
    if (oldCopy !== undefined && this.#hasSwitched(step, database)) {
      await this.#stopServer(step);
      await this.#makeCurrent(step, oldCopy);
    } else if (!this.#isOnOldVersion()) {
      await step.run({ kind: 'app.undeploy', ...this.#onApp });
    }
    await this.#deploy(step, { version: this.#appVersion });
  }

  #deleteVolumeAfterFailure(): void {
    const { stack } = this.#op;
    const { volume } = this.temporary;
    this.#op.undo(`delete-volume ${volume}`, (step) => step.run({ kind: 'volume.delete', stack, volume }));
  }

  #replicateAfterFailure(): void {
    const { ha, database } = this.#op.input;
    if (ha === undefined) return;
    this.#op.undo(`replicate ${database}`, (step) => replicateAgain(this.#deps, step, this.database, ha), {
      isUninterruptible: true,
    });
  }

  #startAgainAfterFailure(): void {
    this.#op.undo(`start-again ${this.#op.input.database}`, (step) => this.#startOnOldData(step), untilItWorks);
  }

  /** Tells the user of a failed operation which data the database has now. It needs no write. */
  #reportRevert({ problem, steps }: SequentialRecord): Write[] {
    const op = this.#op;
    const database = readDatabase(this.#deps.records, op.stack, op.input.database);
    if (problem !== undefined && database !== undefined)
      for (const note of revertNotesOf(steps, database, this.#appVersion)) op.note(note);
    return [];
  }

  /** Deploys one replica of the database's app, or of the temporary app that `fields` names. */
  #deploy(step: StepScope, fields: Partial<CommandOf<'app.deploy'>>): Promise<void> {
    // A recovery, or the load of a large append-only file, may take as long as the app's own policy allows.
    const { healthyDeadlineMs } = readApp(this.#deps.records, this.#onApp.stack, this.#onApp.app)?.rollout ?? {};
    const rollout = healthyDeadlineMs === undefined ? {} : { rollout: { healthyDeadlineMs } };
    return step.run({ kind: 'app.deploy', ...this.#onApp, replicas: 1, ...rollout, ...fields });
  }

  /** @throws ShoalError not-found */
  #oldVersion(): Version {
    const { records } = this.#deps;
    const { stack, app: name } = this.#onApp;
    const version = this.#appVersion;
    const app = readApp(records, stack, name);
    const old = app && readVersion(records, app, version);
    if (old === undefined)
      throw new ShoalError('not-found', msg('apps.version-not-found', { stack, app: name, version }));
    return old;
  }

  /** Returns the old version as a single server with the new image, on a volume. It keeps the user's other settings. */
  #newVersion(volume = this.database.volume): Runnable {
    const { resolvedImage: _image, platforms: _platforms, spec, ...old } = this.#oldVersion();
    const to = { ...this.#op.input.to, volume, databaseName: this.databaseName };
    return { ...old, ...to, spec: withData(asSingleServer(spec, this.database), this.database, to) };
  }

  #isOnOldVersion(): boolean {
    const { stack, app: name } = this.#onApp;
    return deployedVersionOf(this.#deps.records, { stack, name })?.version.number === this.#appVersion;
  }

  /** Checks whether this operation has made the current copy of the database. */
  #hasSwitched(step: StepScope, { stack, volume }: Pick<DatabaseRecord, 'stack' | 'volume'>): boolean {
    return currentCopy(this.#deps.records, stack, volume)?.operationId === step.record.id;
  }

  #switchedMessage(): Message {
    const { stack, volume } = this.database;
    return msg('databases.switched', { image: this.#op.input.to.image, volume: `${stack}/${volume}` });
  }
}
