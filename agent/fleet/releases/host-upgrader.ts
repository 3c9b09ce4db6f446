import Type from 'typebox';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { fromDetail, msg, toDetail } from '../../../protocol/messages/message.ts';
import {
  ReleaseArchive,
  ReleaseId,
  ReleaseManifest,
  type UpgradePlan,
} from '../../../protocol/schemas/fleet/release.ts';
import { OperationIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import { CodedMessage } from '../../../protocol/schemas/foundation/message.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { queryAllHosts } from '../../foundation/hosts/query-all-hosts.ts';
import { Readiness, type ReadinessDeps } from '../../foundation/hosts/readiness.ts';
import { restartRecords } from '../../foundation/hosts/records.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { KeyedQueue } from '../../foundation/lib/keyed-queue.ts';
import { pause } from '../../foundation/lib/pause.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall, NoFields, type RequestOf } from '../../foundation/mesh/define-call.ts';
import type { TaskContext } from '../../foundation/operations/host-tasks.ts';
import { defineHostTask, type HostTasks } from '../../foundation/operations/host-tasks.ts';
import { currentTurn, runningUpgrade } from './core/decisions.ts';
import { isTrusted } from './core/trust.ts';
import type { Installation } from './installation.ts';
import type { ReleaseStore } from './release-store.ts';

const WAITING_MAX = 8;
const REASON_MAX = 500;
const POLL_MS = 500;

const Status = Type.Object({ installed: Type.Optional(ReleaseManifest) });
const Progress = Type.Union([
  Type.Object({ state: Type.Enum(['busy', 'staged', 'done']) }),
  Type.Object({ state: Type.Literal('failed'), reason: CodedMessage }),
]);
export type WorkerProgress = Type.Static<typeof Progress>;
const statusCall = defineCall('releases.status', { request: NoFields, response: Status, timeoutMs: 5_000 });
/** A worker has no record of the upgrade, and may follow it days later, so the call says what to install. */
const workerStepCall = defineCall('releases.worker-step', {
  request: Type.Object({
    operationId: OperationIdSchema,
    release: ReleaseId,
    archives: Type.Array(Type.Pick(ReleaseArchive, ['platform', 'sha256', 'sizeBytes']), { maxItems: 64 }),
    maySwitch: Type.Boolean(),
  }),
  response: Progress,
  timeoutMs: 5_000,
  toWorkers: true,
});
type WorkerStep = RequestOf<typeof workerStepCall>;

const Turn = Type.Object({ attempt: Type.Integer() });
/** Stages the archive on a member. The result is false if that already runs the release. */
export const downloadTask = defineHostTask('releases.download', { input: Turn, result: Type.Boolean() });
/** Has the upgrade service switch a member. The agent that it starts, new or old, reports the outcome. */
export const switchTask = defineHostTask('releases.switch', { input: Turn, result: Type.Null(), waitsForHost: true });

const failed = (error: unknown): WorkerProgress => ({
  state: 'failed',
  reason: messageOfError(error),
});

export interface HostUpgraderDeps extends ReadinessDeps {
  readonly installation: Installation;
  readonly calls: Calls;
  readonly catalog: Catalog;
  readonly hostTasks: HostTasks;
  readonly clock: Clock;
}

/** Performs this host's part of an upgrade, and calls the same service on other hosts. */
export class HostUpgrader {
  readonly #deps: HostUpgraderDeps;
  readonly #store: ReleaseStore;
  readonly #signal: AbortSignal;
  readonly #queue = new KeyedQueue(WAITING_MAX);
  /** On a worker, its latest download. */
  #download: { readonly attempt: string; readonly sha256: string; progress: WorkerProgress } | undefined;

  constructor(deps: HostUpgraderDeps, store: ReleaseStore, signal: AbortSignal) {
    this.#deps = deps;
    this.#store = store;
    this.#signal = signal;
    const { calls, installation, hostTasks } = deps;
    calls.serve(statusCall, () => (installation.release ? { installed: installation.release } : {}), {
      allowWorker: () => true,
    });
    hostTasks.serve(downloadTask, ({ attempt }, context) => this.#stage(attempt, context));
    hostTasks.serve(switchTask, ({ attempt }, context) => this.#switch(attempt, context));
    calls.serve(workerStepCall, (step) => this.#queue.run('step', () => this.#workerStep(step).catch(failed)));
  }

  /** Returns the installed release of every member that responds. A worker asks only its uplink. */
  async installedReleases(): Promise<ReadonlyMap<HostId, ReleaseManifest | undefined>> {
    const { view, calls, hostId: self } = this.#deps;
    const isSelfOrUplink = (hostId: HostId) => hostId === self || hostId === view.stewardOf('releases');
    const hosts = () =>
      view.abilitiesOf(self).hasCatalog ? view.members() : view.hosts().filter(({ hostId }) => isSelfOrUplink(hostId));
    const { responses } = await queryAllHosts({ hosts }, (hostId) => calls.call(hostId, statusCall, {}));
    return new Map(responses.map(({ hostId, response }) => [hostId, response.installed]));
  }

  /** Makes a worker continue its part, and returns its progress. It is safe to repeat. */
  async stepWorker(hostId: HostId, step: WorkerStep): Promise<WorkerProgress> {
    const progress = await this.#deps.calls.call(hostId, workerStepCall, step);
    if (progress.state !== 'failed') return progress;
    return { state: 'failed', reason: fromDetail(toDetail(progress.reason, REASON_MAX)) };
  }

  /** After a switch, reports to the upgrade service that this agent is healthy. Returns false if it must be called again. */
  async confirmHealth(): Promise<boolean> {
    const { installation } = this.#deps;
    const request = await installation.pending();
    if (request === undefined || request.release !== installation.release?.id) return true;
    if (!new Readiness(this.#deps).now().ready) return false;
    if (request.hasPeers && (await this.installedReleases()).size < 2) return false;
    await installation.confirm();
    return true;
  }

  async #stage(attempt: number, { operationId, signal }: TaskContext): Promise<boolean> {
    const { installation, clock } = this.#deps;
    do {
      const turn = (await installation.pending()) === undefined ? this.#ownTurn(operationId, attempt) : undefined;
      if (turn === undefined) continue;
      if (installation.release?.id === turn.release) return false;
      const { sha256, sizeBytes } = this.#archiveFor(turn);
      await installation.stage(await this.#store.open(sha256, signal, sizeBytes));
      return true;
    } while (await pause(clock, POLL_MS, signal));
    throw signal.reason;
  }

  async #switch(number: number, { operationId, signal }: TaskContext): Promise<null> {
    const { installation, clock, catalog, view, hostId } = this.#deps;
    const attempt = `${operationId}.${number}`;
    do {
      if (await this.#isSwitching(attempt)) continue;
      const turn = this.#ownTurn(operationId, number);
      if (turn === undefined) continue;
      const { release, isRestarting } = turn;
      if (installation.release?.id === release) return null;
      if (!isRestarting || catalog.get(restartRecords.key(hostId)) === undefined) continue;
      const { sha256 } = this.#archiveFor(turn);
      await installation.requestSwitch({ attempt, release, sha256, hasPeers: view.aliveIds().length > 1 });
    } while (await pause(clock, POLL_MS, signal));
    throw signal.reason;
  }

  /** Reads only this host's own copy of the operation, so a steward with an outdated copy starts nothing. */
  #ownTurn(id: OperationId, attempt: number) {
    const upgrade = runningUpgrade(catalogViewOf(this.#deps.catalog));
    const turn = upgrade?.id === id ? currentTurn(upgrade) : undefined;
    const isOwn = turn?.hostId === this.#deps.hostId && turn.attempt === attempt;
    return upgrade && isOwn ? { ...upgrade.input, isRestarting: turn.isRestarting } : undefined;
  }

  /** Checks whether the upgrade service is at work. @throws ShoalError if it has rolled this attempt back */
  async #isSwitching(attempt: string): Promise<boolean> {
    const { installation } = this.#deps;
    if ((await installation.pending()) !== undefined) return true;
    const detail = (await installation.failureOf(attempt))?.slice(0, REASON_MAX);
    if (detail !== undefined) throw new ShoalError('conflict', msg('releases.rolled-back', { detail }));
    return false;
  }

  async #workerStep({ operationId, release, archives, maySwitch }: WorkerStep): Promise<WorkerProgress> {
    const { installation, view, hostId } = this.#deps;
    const attempt = `${operationId}.0`;
    // A host that the operation waits for is upgraded by its tasks instead.
    if (view.abilitiesOf(hostId).isExpectedOnline || (await this.#isSwitching(attempt))) return { state: 'busy' };
    if (installation.release?.id === release) return { state: 'done' };
    if (this.#download?.attempt !== attempt) {
      if (this.#download?.progress.state !== 'busy') this.#startDownload(attempt, archives);
      return { state: 'busy' };
    }
    const { progress, sha256 } = this.#download;
    // No user resumes a worker's upgrade, so the next call tries the download again.
    if (progress.state === 'failed') this.#download = undefined;
    if (progress.state !== 'staged' || !maySwitch) return progress;
    await installation.requestSwitch({ attempt, release, sha256, hasPeers: true });
    return { state: 'busy' };
  }

  /** Chooses this host's archive. The key may have changed since the plan, or another archive may name the same release. */
  #archiveFor({ release, unverified = [] }: UpgradePlan): ReleaseArchive {
    const platform = this.#deps.installation.release?.platform ?? '';
    const archives = this.#store.uploaded().filter((each) => each.id === release && each.platform === platform);
    if (archives.length === 0) throw new ShoalError('not-found', msg('releases.not-found', { release }));
    const archive = archives.find(
      (each) => isTrusted(each, this.#store.pinnedKey()) || unverified.includes(each.sha256),
    );
    if (archive === undefined) throw new ShoalError('conflict', msg('releases.unverified', { release, platform }));
    return archive;
  }

  #startDownload(attempt: string, archives: WorkerStep['archives']): void {
    const { installation, view, hostId } = this.#deps;
    const host = view.nameOf(hostId);
    const platform = installation.release?.platform;
    if (platform === undefined) throw new ShoalError('conflict', msg('releases.not-installed', { hosts: host }));
    const archive = archives.find((each) => each.platform === platform);
    if (archive === undefined) throw new ShoalError('conflict', msg('releases.no-platform', { platform, host }));
    const { sha256, sizeBytes } = archive;
    const report = (progress: WorkerProgress): void => {
      this.#download = { attempt, sha256, progress };
    };
    report({ state: 'busy' });
    this.#store
      .open(sha256, this.#signal, sizeBytes)
      .then((content) => installation.stage(content))
      .then(
        () => report({ state: 'staged' }),
        (error: unknown) => report(failed(error)),
      );
  }
}
