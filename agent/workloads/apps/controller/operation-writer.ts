import { problemOf } from '../../../../protocol/foundation/problem.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import { newId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { copyDetail, fromDetail, type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import {
  type AppOperationRecord,
  AWAITED_PEERS_MAX,
  type Decision,
  isAppOperation,
} from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Probation } from '../../../../protocol/schemas/workloads/rollout.ts';
import { type Catalog, catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { CommandTable } from '../../../foundation/catalog/core/command.ts';
import { historyOf, type KeyPrefix } from '../../../foundation/catalog/core/record-kind.ts';
import type { Write } from '../../../foundation/catalog/core/verdict.ts';
import { accept } from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import type { Steward } from '../../../foundation/catalog/steward.ts';
import type { EventRecorder } from '../../../foundation/events/event-recorder.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { changeOperation } from '../../../foundation/operations/change-operation.ts';
import { endOperation, operationWrite, supersedeOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { settleConflict } from '../core/conflicts.ts';
import { dropVersions } from '../core/delete-versions.ts';
import { restoreDeployments, withDeployment } from '../core/deployments.ts';
import { newOperation, supersede } from '../core/operations.ts';
import type { AwaitedPeer } from '../core/rollout/peer-turns.ts';
import { failProbation } from '../core/rollout/probation.ts';
import { isRolling, type Rolling, rescale } from '../core/rollout/rollout.ts';
import { type ReplicaCap, replicaCap } from '../core/team-quota.ts';
import { isFromSource, nameVersion } from '../core/version-names.ts';
import { appRecords, fileRecords, lastTickRecords, runRecords, versionRecords } from '../records.ts';

const MAX_DECISIONS = 16;
/** One step can run several auctions that find no host, whose decisions then alternate. */
const DECISION_REPEAT_MS = 10_000;
const MAX_FAILURES = 32;
/** The size limit for an operation's decisions, and for its failures. The whole record is limited to 256 KiB. */
const MAX_LIST_BYTES = 96 * 1024;
/** The most offers stored per decision. Winning offers are kept first. */
const MAX_OFFERS = 64;

export interface OperationWriterDeps {
  readonly catalog: Catalog;
  readonly steward: Pick<Steward, 'change' | 'refusalOf'>;
  readonly commandTable: Pick<CommandTable, 'checkResult'>;
  readonly events: Pick<EventRecorder, 'record' | 'writeOf'>;
  readonly clock: Clock;
}

type Failure = AppOperationRecord['failures'][number];

/**
 * Writes the progress of operations and their apps to the catalog. Each method makes one change, serialized with the app's other
 * changes.
 */
export class OperationWriter {
  readonly #deps: OperationWriterDeps;

  constructor(deps: OperationWriterDeps) {
    this.#deps = deps;
  }

  running(operationId: string): AppOperationRecord | undefined {
    const operation = this.#deps.catalog.get(operationRecords.key(operationId as OperationId))?.value;
    return operation?.state === 'running' && isAppOperation(operation) ? operation : undefined;
  }

  async succeed(app: App, operation: AppOperationRecord, probation?: Probation): Promise<void> {
    await this.#finish(app, operation, undefined, (current) => {
      const reached = current.deployments.find(({ operationId }) => operationId === operation.id);
      if (reached === undefined) return [];
      const changed =
        operation.kind === 'undeploy'
          ? { ...current, deployments: current.deployments.filter(({ cluster }) => cluster !== reached.cluster) }
          : {
              ...current,
              deployments: current.deployments.map((d) =>
                d === reached ? { ...reachedNow(d, operation), ...(probation && { probation }) } : d,
              ),
            };
      // A steward that is cut off may revert the same operation, which must not win when it returns.
      return [{ key: appKey(app), value: { ...changed, updatedAt: this.#now() }, isDecisive: true }];
    });
  }

  /**
   * Removes a rollout whose operation has already ended, and applies the outcome of that operation. This happens when the
   * operation ends on one side of a partition while the app is changed on the other. The rollout would otherwise never finish.
   *
   * @returns true if the rollout was removed
   */
  async endOrphan(app: App, rolling: Rolling): Promise<boolean> {
    const key = operationRecords.key(rolling.operationId as OperationId);
    const operation = this.#deps.catalog.get(key)?.value;
    if (operation === undefined || !isAppOperation(operation) || operation.state === 'running') return false;
    return this.changeDeployment(app, rolling, (current) => {
      if (!isRolling(current)) return undefined;
      if (operation.state === 'succeeded') return reachedNow(current, operation);
      return withoutRollout({ ...current, ...(current.rollout.reverting === undefined ? current.rollout.from : {}) });
    });
  }

  /** Supersedes the operations of an app whose stack is stopped, and ends its probation. A rollout goes back to its origin. */
  async interrupt(app: App, deployments: readonly Deployment[]): Promise<void> {
    for (const deployment of deployments) {
      const operation = this.running(deployment.operationId);
      const problem = problemOf('superseded', msg('stopped-stacks.interrupted'), deployment.operationId);
      if (operation !== undefined) await this.#finish(app, operation, problem, () => []);
      if (isRolling(deployment)) await this.endOrphan(app, deployment);
      if (deployment.probation) await this.changeDeployment(app, deployment, ({ probation: _, ...rest }) => rest);
    }
  }

  /** Returns how far the team's quota lets a deployment grow, or undefined if it allows `wanted` replicas. */
  replicaCap(app: App, deployment: Deployment, wanted: number): ReplicaCap | undefined {
    const { steward, clock } = this.#deps;
    return replicaCap(deployment.replicas, wanted, (replicas) => {
      const scaled = isRolling(deployment) ? rescale(deployment, replicas) : { ...deployment, replicas };
      return steward.refusalOf([withDeployment(app, scaled, { nowMs: clock.nowMs() })]);
    });
  }

  /**
   * Starts the rollback of a version that crashed soon after its rollout, unless the deployment has changed since `seen` was read.
   * The previous version no longer runs, so its team must still have the rights that it needs.
   *
   * @throws ShoalError quota-exceeded if the previous version no longer fits
   */
  async rollBackCrashed(app: App, seen: Deployment, previous: number, reason: Message): Promise<void> {
    const { catalog, clock, commandTable, events } = this.#deps;
    const id = newId<OperationId>('operation', clock.nowMs(), () => clock.random());
    let started: AppOperationRecord | undefined;
    await this.#changeGuarded(app, () => {
      const current = catalog.get(appKey(app))?.value;
      const deployment = current?.deployments.find((d) => d.operationId === seen.operationId);
      const last = catalog.get(operationRecords.key(seen.operationId as OperationId))?.value;
      if (current?.state !== 'active' || deployment === undefined || last === undefined) return [];
      const context = {
        nowMs: clock.nowMs(),
        actor: { id: 'shoal', role: 'admin' } as const,
        acceptedBy: last.acceptedBy,
      };
      const { cluster, version, replicas } = deployment;
      const fields = {
        id,
        kind: 'rollback',
        cluster,
        version: previous,
        replicas,
        previous: { version, replicas },
      } as const;
      const failure = { previous, reason, operationId: id, policy: current.rollout ?? {}, nowMs: context.nowMs };
      const rollback = withDeployment(current, failProbation(deployment, failure), context);
      if (!commandTable.checkResult(accept({}, rollback), catalogViewOf(catalog), context).ok) {
        const { probation: _ended, ...kept } = deployment;
        const message = msg('apps.event-rollback-not-allowed', {
          app: `${app.stack}/${app.name}`,
          version: this.nameVersion(app, previous),
          reason,
        });
        const event = events.writeOf({ kind: 'app.rollback-refused', stack: app.stack, app: app.name, message });
        return [withDeployment(current, kept, context), event];
      }
      started = newOperation(current, fields, context);
      const running = this.running(seen.operationId);
      return [rollback, operationWrite(started), ...(running === undefined ? [] : [supersede(running, id, context)])];
    });
    if (started === undefined) return;
    const message = msg('apps.event-rollback-crashed', {
      app: `${app.stack}/${app.name}`,
      version: this.nameVersion(app, previous),
      reason,
    });
    this.reportRollout(started, 'app.rolled-back', message);
  }

  /** Names a version of an app for a message. */
  nameVersion(app: App, version: number): Message {
    return nameVersion(catalogViewOf(this.#deps.catalog), app, version);
  }

  /** Checks whether the source of an app's stack deploys the app. */
  isFromSource(app: App): boolean {
    return isFromSource(catalogViewOf(this.#deps.catalog), app);
  }

  /**
   * Ends an operation whose rollout was reverted because of `problem`. The app keeps the version that it went back to.
   *
   * @param failure why that version does not run either, if the revert has failed
   */
  async endRevert(app: App, operation: AppOperationRecord, problem: Problem, failure?: Problem): Promise<void> {
    const writes = (current: App): Write[] => {
      const deployments = current.deployments.map((deployment) =>
        deployment.operationId === operation.id ? withoutRollout(deployment) : deployment,
      );
      return [{ key: appKey(app), value: { ...current, deployments, updatedAt: this.#now() } }];
    };
    const isDeployed = app.deployments.some((d) => d.operationId === operation.id);
    // The version has no number here, because that would be mistaken for the number of a stack's deploy.
    const outcome =
      failure === undefined ? msg('apps.rolled-back') : msg('apps.rollback-failed', { reason: fromDetail(failure) });
    const lines = [fromDetail(problem), ...(isDeployed ? [outcome] : [])];
    const reverted = problemOf((failure ?? problem).code, msg('common.lines', { lines }), problem.instance);
    await this.#finish(app, operation, reverted, writes);
  }

  /**
   * Changes a deployment, unless its app or its operation has been replaced since `seen` was read.
   *
   * @returns true if the change was written
   */
  async changeDeployment(
    app: App,
    seen: Deployment,
    change: (current: Deployment) => Deployment | undefined,
  ): Promise<boolean> {
    const { catalog } = this.#deps;
    let isDone = false;
    await this.#changeGuarded(app, () => {
      const current = catalog.get(appKey(app))?.value;
      const deployment = current?.deployments.find(
        (d) => d.cluster === seen.cluster && d.operationId === seen.operationId,
      );
      const changed = deployment === undefined ? undefined : change(deployment);
      if (current?.uid !== app.uid || changed === undefined) return [];
      isDone = true;
      const deployments = current.deployments.map((d) => (d === deployment ? changed : d));
      return [{ key: appKey(app), value: { ...current, deployments, updatedAt: this.#now() } }];
    });
    return isDone;
  }

  #changeGuarded(app: App, computeWrites: () => readonly Write[]): Promise<void> {
    return this.#deps.steward.change(appKey(app), computeWrites, { isGuarded: true });
  }

  /** Updates a rollout, unless it has changed since `seen` was read. */
  changeRollout(app: App, seen: Deployment, next: Deployment): Promise<boolean> {
    const before = canonicalJson(seen.rollout ?? {});
    return this.changeDeployment(app, seen, (current) =>
      canonicalJson(current.rollout ?? {}) === before
        ? {
            ...current,
            version: next.version,
            replicas: next.replicas,
            ...(next.rollout ? { rollout: next.rollout } : {}),
          }
        : undefined,
    );
  }

  /** Records an event about the rollout of an operation. */
  reportRollout({ id, stack, app }: AppOperationRecord, kind: string, message: Message): void {
    this.#deps.events.record({ kind, message, stack, app, operation: id });
  }

  /** Fails the operation, restores the previous deployment, and deletes the app or version if the operation created it. */
  async fail(app: App, operation: AppOperationRecord, problem: Problem): Promise<void> {
    await this.#finish(app, operation, problem, (current) => this.#undo(current, operation));
  }

  /** Deletes the app with its versions and files. Call it once no container is left on a reachable host. */
  async finishDeletion(app: App): Promise<void> {
    const { catalog, steward, events, clock } = this.#deps;
    let isDone = false;
    await steward.change(appKey(app), () => {
      const current = catalog.get(appKey(app))?.value;
      if (current?.uid !== app.uid || current.state !== 'deleting') return [];
      isDone = true;
      const operation = this.running(app.deletedBy ?? '');
      return [
        { key: appKey(app), value: undefined },
        ...this.#keysBelow(app).map((key) => ({ key, value: undefined })),
        ...(operation === undefined ? [] : [operationWrite(endOperation(operation, undefined, clock.nowMs()))]),
      ];
    });
    if (!isDone) return;
    const message = msg('apps.event-app-deleted', { app: `${app.stack}/${app.name}` });
    events.record({ kind: 'app.deleted', message, stack: app.stack, app: app.name });
  }

  /** Gives an app the versions that were chosen last, if a later write on the other side of a partition has replaced them. */
  async restoreLaterChoice(stack: string, app: string): Promise<void> {
    const { catalog, steward, events, clock } = this.#deps;
    const settling = () => settleConflict(catalogViewOf(catalog), stack, app, clock.nowMs());
    if (settling().length === 0) return;
    const message = msg('apps.event-later-deploy-restored', { app: `${stack}/${app}` });
    await steward.change(appRecords.key(stack, app), () => {
      const writes = settling();
      return writes.length === 0 ? [] : [...writes, events.writeOf({ kind: 'app.restored', message, stack, app })];
    });
  }

  /**
   * Cancels the running operations that only the losing side of a conflict refers to. The app was also changed on the other side of
   * a partition, so these operations would never finish.
   */
  async endConflictLosers(stack: string, name: string): Promise<void> {
    const { catalog, steward } = this.#deps;
    const key = appRecords.key(stack, name);
    const lost = catalog.list(historyOf(key)).flatMap(({ value }) => operationsOf(value));
    if (!lost.some((id) => this.running(id) !== undefined)) return;
    await steward.change(key, () => {
      const current = catalog.get(key)?.value;
      const wanted = new Set(current === undefined ? [] : operationsOf(current));
      return [...new Set(lost)].flatMap((id) => {
        const operation = wanted.has(id) ? undefined : this.running(id);
        if (operation === undefined) return [];
        return supersedeOperation(operation, msg('apps.superseded-by-other-side'), this.#deps.clock.nowMs());
      });
    });
  }

  /** Appends auction decisions. Repeated ones are skipped, because every write wakes the controller, which would retry at once. */
  async addDecisions(operation: AppOperationRecord, decisions: readonly Decision[]): Promise<void> {
    if (decisions.length === 0) return;
    await this.#update(operation, (current) => {
      const recent = current.decisions.filter(
        ({ at }) => Date.parse(at) > this.#deps.clock.nowMs() - DECISION_REPEAT_MS,
      );
      const recorded = new Set([...recent, ...current.decisions.slice(-decisions.length)].map(withoutTime));
      const added = decisions.map(shortened).filter((decision) => !recorded.has(withoutTime(decision)));
      if (added.length === 0) return undefined;
      return { ...current, decisions: newest([...current.decisions, ...added], MAX_DECISIONS) };
    });
  }

  /** Records which pools an operation is waiting for. */
  async setAwaitedMachines(operation: AppOperationRecord, reason: Message): Promise<void> {
    const awaitedMachines = toDetail(reason, 1_024);
    if (operation.awaitedMachines?.detail !== awaitedMachines.detail)
      await this.#update(operation, (current) => ({ ...current, awaitedMachines }));
  }

  /** Records which operations of its peers an operation is waiting for. */
  async setAwaitedPeers(operation: AppOperationRecord, peers: readonly AwaitedPeer[]): Promise<void> {
    const awaitedPeers = peers.slice(0, AWAITED_PEERS_MAX);
    if (canonicalJson(operation.awaitedPeers ?? []) !== canonicalJson(awaitedPeers))
      await this.#update(operation, (current) => ({ ...current, awaitedPeers }));
  }

  /** Records that an operation may replace its app's container, so that the app's peers wait. */
  async takeTurn(operation: AppOperationRecord): Promise<void> {
    await this.#update(operation, ({ awaitedPeers: _over, ...current }) => ({ ...current, hasTurn: true }));
  }

  /** Records how many hosts an operation on a global app covers, and which ones it skips. */
  async setHosts(
    operation: AppOperationRecord,
    hosts: Pick<AppOperationRecord, 'replicas' | 'skipped'>,
  ): Promise<void> {
    const { replicas = 0, skipped = [] } = operation;
    if (canonicalJson({ replicas, skipped }) === canonicalJson(hosts)) return;
    await this.#update(operation, (current) => ({ ...current, ...hosts }));
  }

  /** Records failed containers. Returns all failures of the operation, including these. */
  async addFailures(operation: AppOperationRecord, failed: readonly PlacedContainer[]): Promise<readonly Failure[]> {
    let all: readonly Failure[] = operation.failures;
    await this.#update(operation, (current) => {
      const known = new Set(current.failures.map((f) => f.containerId));
      const added = failed.filter((c) => c.operationId === operation.id && !known.has(c.id)).map(failureOf);
      all = newest([...current.failures, ...added], MAX_FAILURES);
      return added.length === 0 ? undefined : { ...current, failures: [...all] };
    });
    return all;
  }

  /** Records an event that explains why an app has fewer replicas than desired. */
  reportUnplaced(app: App, message: Message): void {
    this.#deps.events.record({ kind: 'app.unplaced', message, stack: app.stack, app: app.name });
  }

  async #update(
    operation: AppOperationRecord,
    change: (current: AppOperationRecord) => AppOperationRecord | undefined,
  ): Promise<void> {
    await this.#deps.steward.change(appRecords.key(operation.stack, operation.app), () => {
      const current = this.running(operation.id);
      const next = current === undefined ? undefined : change(current);
      return next === undefined ? [] : [operationWrite(next)];
    });
  }

  async #finish(
    app: App,
    operation: AppOperationRecord,
    problem: Problem | undefined,
    alsoWrite: (current: App) => readonly Write[],
  ): Promise<void> {
    const { catalog, clock } = this.#deps;
    await changeOperation(this.#deps, appKey(app), () => {
      const running = this.running(operation.id);
      if (running === undefined) return [];
      const current = catalog.get(appKey(app))?.value;
      // If the app was recreated in the meantime, the operation must not change it.
      const writes = current?.uid === app.uid ? alsoWrite(current) : [];
      return [operationWrite(endOperation(running, problem, clock.nowMs())), ...writes];
    });
  }

  #undo(current: App, operation: AppOperationRecord): Write[] {
    const deployments = restoreDeployments(current, operation);
    if (operation.created?.app === true && deployments.length === 0) {
      return [appKey(current), ...this.#keysBelow(current)].map((key) => ({ key, value: undefined }));
    }
    const restored = { ...current, deployments, updatedAt: this.#now() };
    const isUsed = deployments.some((d) => d.version === operation.version);
    if (operation.created?.version !== true || isUsed) return [{ key: appKey(current), value: restored }];
    return dropVersions(catalogViewOf(this.#deps.catalog), restored, [operation.version ?? 0]);
  }

  /** Returns the keys of the app's versions, file contents, ticks and runs. */
  #keysBelow({ stack, name }: App): string[] {
    const { catalog } = this.#deps;
    const prefixes: KeyPrefix<unknown>[] = [versionRecords, fileRecords, lastTickRecords, runRecords].map((kind) =>
      kind.prefix(stack, name),
    );
    return prefixes.flatMap((prefix) => catalog.list(prefix).map(({ key }) => key));
  }

  #now(): string {
    return new Date(this.#deps.clock.nowMs()).toISOString();
  }
}

const withoutRollout = ({ rollout: _over, ...deployment }: Deployment): Deployment => deployment;

/**
 * Ends the rollout and adds the deployed version to `reached`, the list of rollback targets. The copy that a restart made takes
 * the place of its original.
 */
function reachedNow(deployment: Deployment, { kind, previous }: AppOperationRecord): Deployment {
  const { reached = [], version } = deployment;
  const original = kind === 'restart' ? previous?.version : undefined;
  const all = [...reached.filter((number) => number !== version && number !== original), version];
  const { probation: _ended, ...rest } = withoutRollout(deployment);
  return { ...(deployment.rollout === undefined ? deployment : rest), reached: all.slice(-limits.reachedVersions) };
}

const appKey = (app: App) => appRecords.key(app.stack, app.name);

/** Returns the ids of the operations that an app refers to. */
const operationsOf = ({ deployments, deletedBy }: App): string[] => [
  ...deployments.map(({ operationId }) => operationId),
  ...(deletedBy === undefined ? [] : [deletedBy]),
];

/** Returns the last `count` items, or fewer if they exceed `MAX_LIST_BYTES`. The last item is always kept. */
function newest<T>(items: readonly T[], count: number): T[] {
  const kept: T[] = [];
  let bytes = 0;
  for (const item of items.slice(-count).reverse()) {
    bytes += Buffer.byteLength(JSON.stringify(item));
    if (kept.length > 0 && bytes > MAX_LIST_BYTES) break;
    kept.unshift(item);
  }
  return kept;
}

const shortened = (decision: Decision): Decision => ({
  ...decision,
  offers: [...decision.offers].sort((a, b) => b.awarded - a.awarded).slice(0, MAX_OFFERS),
});

const withoutTime = (decision: Decision): string => canonicalJson({ ...decision, at: '' });

const failureOf = (container: PlacedContainer): Failure => ({
  containerId: container.id,
  replica: container.replica,
  hostId: container.hostId,
  version: container.version,
  code: container.reason?.code ?? 'internal',
  ...(container.reason === undefined ? toDetail(msg('apps.failed-without-reason')) : copyDetail(container.reason)),
});
