import Type from 'typebox';
import { Check } from 'typebox/value';
import { messageOfError, ShoalError } from '../../protocol/errors.ts';
import type { HostId, OperationId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import { OperationIdSchema } from '../../protocol/schemas/common.ts';
import { CodedMessage } from '../../protocol/schemas/message.ts';
import type { MeshUpgradeRecord } from '../../protocol/schemas/operation.ts';
import { ReleaseManifest } from '../../protocol/schemas/release.ts';
import { type Catalog, catalogViewOf } from '../catalog/catalog.ts';
import { decodeJson, encodeJson } from '../catalog/record-body.ts';
import { queryAllHosts } from '../hosts/query-all-hosts.ts';
import { Readiness, type ReadinessDeps } from '../hosts/readiness.ts';
import { KeyedQueue } from '../lib/keyed-queue.ts';
import type { Transport } from '../mesh/transport.ts';
import { currentHost, type HostProgress } from './core/advance-upgrade.ts';
import { runningUpgrade } from './core/decisions.ts';
import { isTrusted } from './core/trust.ts';
import type { Installation } from './installation.ts';
import type { ReleaseStore } from './release-store.ts';

const CALL = { timeoutMs: 5_000 };
const WAITING_MAX = 8;
const REASON_MAX = 500;

const Status = Type.Object({ installed: Type.Optional(ReleaseManifest) });
const StepCall = Type.Object({ id: OperationIdSchema, attempt: Type.Integer() });
const Progress = Type.Union([
  Type.Object({ state: Type.Enum(['busy', 'staged', 'done']) }),
  Type.Object({ state: Type.Literal('failed'), reason: CodedMessage }),
]);
const decode = <S extends Type.TSchema>(schema: S, body: Uint8Array) =>
  decodeJson<Type.Static<S>>(body, (value) => Check(schema, value), 'upgrade call');

const failed = (error: unknown): HostProgress => ({
  state: 'failed',
  reason: messageOfError(error),
});

export interface HostUpgraderDeps extends ReadinessDeps {
  readonly installation: Installation;
  readonly transport: Transport;
  readonly catalog: Catalog;
}

/** Performs this host's part of an upgrade, and calls the same service on other hosts. */
export class HostUpgrader {
  readonly #deps: HostUpgraderDeps;
  readonly #store: ReleaseStore;
  readonly #signal: AbortSignal;
  readonly #queue = new KeyedQueue(WAITING_MAX);
  #download: { readonly attempt: string; readonly sha256: string; progress: HostProgress } | undefined;

  constructor(deps: HostUpgraderDeps, store: ReleaseStore, signal: AbortSignal) {
    this.#deps = deps;
    this.#store = store;
    this.#signal = signal;
    deps.transport.handle('releases.status', async () => encodeJson({ installed: deps.installation.release }));
    deps.transport.handle('releases.step', async (_from, body) =>
      encodeJson(await this.step(deps.hostId, decode(StepCall, body))),
    );
  }

  /** Returns the installed release of every host that responds. */
  async installedReleases(): Promise<ReadonlyMap<HostId, ReleaseManifest | undefined>> {
    const { view, transport, installation } = this.#deps;
    const { responses } = await queryAllHosts(view, async (hostId) =>
      hostId === transport.hostId
        ? installation.release
        : decode(Status, await transport.call(hostId, 'releases.status', encodeJson({}), CALL)).installed,
    );
    return new Map(responses.map(({ hostId, response }) => [hostId, response]));
  }

  /** Makes a host continue its part, and returns its progress. It is safe to repeat. */
  async step(hostId: HostId, { id, attempt }: Type.Static<typeof StepCall>): Promise<HostProgress> {
    const { transport } = this.#deps;
    if (hostId === transport.hostId) return this.#queue.run('step', () => this.#step(id, attempt).catch(failed));
    return decode(Progress, await transport.call(hostId, 'releases.step', encodeJson({ id, attempt }), CALL));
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
  async #step(id: OperationId, number: number): Promise<HostProgress> {
    const { installation, catalog, hostId, view } = this.#deps;
    if ((await installation.pending()) !== undefined) return { state: 'busy' };
    const attempt = `${id}.${number}`;
    const detail = (await installation.failureOf(attempt))?.slice(0, REASON_MAX);
    if (detail !== undefined) return { state: 'failed', reason: msg('releases.rolled-back', { detail }) };
    const upgrade = runningUpgrade(catalogViewOf(catalog), id);
    const current = upgrade && currentHost(upgrade);
    if (upgrade?.attempt !== number || current?.hostId !== hostId) return { state: 'busy' };
    const { release } = upgrade;
    if (installation.release?.id === release) return { state: 'done' };
    if (this.#download?.attempt !== attempt) {
      if (this.#download?.progress.state !== 'busy') this.#startDownload(attempt, this.#checksumFor(upgrade));
      return { state: 'busy' };
    }
    const { progress, sha256 } = this.#download;
    if (progress.state !== 'staged' || current.step !== 'restarting') return progress;
    await installation.requestSwitch({ attempt, release, sha256, hasPeers: view.aliveIds().length > 1 });
    return { state: 'busy' };
  }

  /** Chooses this host's archive. The key may have changed since the plan, or another archive may claim the same release. */
  #checksumFor({ release, unverified = [] }: MeshUpgradeRecord): string {
    const platform = this.#deps.installation.release?.platform ?? '';
    const archives = this.#store.uploaded().filter((each) => each.id === release && each.platform === platform);
    if (archives.length === 0) throw new ShoalError('not-found', msg('releases.not-found', { release }));
    const archive = archives.find(
      (each) => isTrusted(each, this.#store.pinnedKey()) || unverified.includes(each.sha256),
    );
    if (archive === undefined) throw new ShoalError('conflict', msg('releases.unverified', { release, platform }));
    return archive.sha256;
  }

  #startDownload(attempt: string, sha256: string): void {
    const { installation } = this.#deps;
    const report = (progress: HostProgress): void => {
      this.#download = { attempt, sha256, progress };
    };
    report({ state: 'busy' });
    this.#store
      .open(sha256, this.#signal)
      .then((content) => installation.stage(content))
      .then(
        () => report({ state: 'staged' }),
        (error: unknown) => report(failed(error)),
      );
  }
}
