import Type from 'typebox';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { fromDetail, msg, toDetail } from '../../../protocol/messages/message.ts';
import { ReleaseArchive, ReleaseId, ReleaseManifest } from '../../../protocol/schemas/fleet/release.ts';
import { OperationIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import { CodedMessage } from '../../../protocol/schemas/foundation/message.ts';
import type { MeshUpgradeRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { queryAllHosts } from '../../foundation/hosts/query-all-hosts.ts';
import { Readiness, type ReadinessDeps } from '../../foundation/hosts/readiness.ts';
import { KeyedQueue } from '../../foundation/lib/keyed-queue.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall, NoFields, type RequestOf } from '../../foundation/mesh/define-call.ts';
import { currentHost } from './core/advance-upgrade.ts';
import { runningUpgrade } from './core/decisions.ts';
import { isTrusted } from './core/trust.ts';
import type { Installation } from './installation.ts';
import type { ReleaseStore } from './release-store.ts';

const WAITING_MAX = 8;
const REASON_MAX = 500;

const Status = Type.Object({ installed: Type.Optional(ReleaseManifest) });
const Step = Type.Object({ id: OperationIdSchema, attempt: Type.Integer() });
const Progress = Type.Union([
  Type.Object({ state: Type.Enum(['busy', 'staged', 'done']) }),
  Type.Object({ state: Type.Literal('failed'), reason: CodedMessage }),
]);
type Progress = Type.Static<typeof Progress>;
const statusCall = defineCall('releases.status', { request: NoFields, response: Status, timeoutMs: 5_000 });
const stepCall = defineCall('releases.step', { request: Step, response: Progress, timeoutMs: 5_000 });
/** A worker has no record of the upgrade, so the call says what to install. */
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

/** The release that this host should switch to. */
interface Wanted {
  readonly release: string;
  readonly maySwitch: boolean;
  readonly archive: () => Pick<ReleaseArchive, 'sha256' | 'sizeBytes'>;
}

const failed = (error: unknown): Progress => ({
  state: 'failed',
  reason: messageOfError(error),
});

export interface HostUpgraderDeps extends ReadinessDeps {
  readonly installation: Installation;
  readonly calls: Calls;
  readonly catalog: Catalog;
}

/** Performs this host's part of an upgrade, and calls the same service on other hosts. */
export class HostUpgrader {
  readonly #deps: HostUpgraderDeps;
  readonly #store: ReleaseStore;
  readonly #signal: AbortSignal;
  readonly #queue = new KeyedQueue(WAITING_MAX);
  #download: { readonly attempt: string; readonly sha256: string; progress: Progress } | undefined;

  constructor(deps: HostUpgraderDeps, store: ReleaseStore, signal: AbortSignal) {
    this.#deps = deps;
    this.#store = store;
    this.#signal = signal;
    const { calls, installation } = deps;
    calls.serve(statusCall, () => (installation.release ? { installed: installation.release } : {}), {
      allowWorker: () => true,
    });
    calls.serve(stepCall, ({ id, attempt }) => this.#queue.run('step', () => this.#step(id, attempt).catch(failed)));
    calls.serve(workerStepCall, (step) => this.#queue.run('step', () => this.#workerStep(step).catch(failed)));
  }

  /** Returns the installed release of every member that responds. A worker asks only its uplink. */
  async installedReleases(): Promise<ReadonlyMap<HostId, ReleaseManifest | undefined>> {
    const { view, calls, hostId: self } = this.#deps;
    const isAsked = (hostId: HostId) =>
      view.isWorker(self) ? hostId === self || hostId === view.stewardOf('releases') : !view.isWorker(hostId);
    const hosts = () => view.hosts().filter(({ hostId }) => isAsked(hostId));
    const { responses } = await queryAllHosts({ hosts }, (hostId) => calls.call(hostId, statusCall, {}));
    return new Map(responses.map(({ hostId, response }) => [hostId, response.installed]));
  }

  /** Makes a host continue its part, and returns its progress. It is safe to repeat. */
  async step(hostId: HostId, { id, attempt }: Type.Static<typeof Step>): Promise<Progress> {
    return this.#deps.calls.call(hostId, stepCall, { id, attempt });
  }

  /** Does the same for a worker. */
  async stepWorker(hostId: HostId, step: WorkerStep): Promise<Progress> {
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

  /** Acts only on this host's own copy of the operation, so a steward with an outdated copy starts nothing. */
  #step(id: OperationId, number: number): Promise<Progress> {
    return this.#advance(`${id}.${number}`, () => {
      const upgrade = runningUpgrade(catalogViewOf(this.#deps.catalog), id);
      const current = upgrade && currentHost(upgrade);
      if (upgrade?.attempt !== number || current?.hostId !== this.#deps.hostId) return undefined;
      return {
        release: upgrade.release,
        maySwitch: current.step === 'restarting',
        archive: () => this.#archiveFor(upgrade),
      };
    });
  }

  async #workerStep({ operationId, release, archives, maySwitch }: WorkerStep): Promise<Progress> {
    const { installation, view, hostId } = this.#deps;
    const [host, platform] = [view.nameOf(hostId), installation.release?.platform];
    const archive = () => {
      if (platform === undefined) throw new ShoalError('conflict', msg('releases.not-installed', { hosts: host }));
      const found = archives.find((each) => each.platform === platform);
      if (found === undefined) throw new ShoalError('conflict', msg('releases.no-platform', { platform, host }));
      return found;
    };
    const wanted = view.isWorker(hostId) ? { release, maySwitch, archive } : undefined;
    const progress = await this.#advance(`${operationId}.0`, () => wanted);
    // No user resumes a worker's upgrade, so the next call tries the download again.
    if (this.#download?.progress === progress && progress.state === 'failed') this.#download = undefined;
    return progress;
  }

  async #advance(attempt: string, findWanted: () => Wanted | undefined): Promise<Progress> {
    const { installation, hostId, view } = this.#deps;
    if ((await installation.pending()) !== undefined) return { state: 'busy' };
    const detail = (await installation.failureOf(attempt))?.slice(0, REASON_MAX);
    if (detail !== undefined) return { state: 'failed', reason: msg('releases.rolled-back', { detail }) };
    const wanted = findWanted();
    if (wanted === undefined) return { state: 'busy' };
    const { release } = wanted;
    if (installation.release?.id === release) return { state: 'done' };
    if (this.#download?.attempt !== attempt) {
      if (this.#download?.progress.state !== 'busy') this.#startDownload(attempt, wanted.archive());
      return { state: 'busy' };
    }
    const { progress, sha256 } = this.#download;
    if (progress.state !== 'staged' || !wanted.maySwitch) return progress;
    const hasPeers = view.isWorker(hostId) || view.aliveIds().length > 1;
    await installation.requestSwitch({ attempt, release, sha256, hasPeers });
    return { state: 'busy' };
  }

  /** Chooses this host's archive. The key may have changed since the plan, or another archive may name the same release. */
  #archiveFor({ release, unverified = [] }: MeshUpgradeRecord): ReleaseArchive {
    const platform = this.#deps.installation.release?.platform ?? '';
    const archives = this.#store.uploaded().filter((each) => each.id === release && each.platform === platform);
    if (archives.length === 0) throw new ShoalError('not-found', msg('releases.not-found', { release }));
    const archive = archives.find(
      (each) => isTrusted(each, this.#store.pinnedKey()) || unverified.includes(each.sha256),
    );
    if (archive === undefined) throw new ShoalError('conflict', msg('releases.unverified', { release, platform }));
    return archive;
  }

  #startDownload(attempt: string, { sha256, sizeBytes }: ReturnType<Wanted['archive']>): void {
    const { installation } = this.#deps;
    const report = (progress: Progress): void => {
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
