import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { SharedLimit } from '../../../foundation/lib/shared-limit.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import { pieceStatement, type SwarmMessage } from '../../../foundation/mesh/core/swarm-messages.ts';
import type { Identity } from '../../../foundation/mesh/identity.ts';
import type { BlobPeers } from '../blob-peers.ts';
import { type BlobBucket, BUCKET_ORIGIN } from '../blob-references.ts';
import type { BlobPieces } from '../blob-store/blob-store.ts';
import type { Blobs, FetchedPiece, FetchPiece, PieceSource } from '../blobs.ts';
import type { PeerEffect, PeerEvent } from '../core/swarm/events.ts';
import { SWARM_TICK_MS } from '../core/swarm/limits.ts';
import { createPeer, isIdle, stepPeer, wouldAccept } from '../core/swarm/peer.ts';
import { tenantOfRepository } from '../core/tenant-of-repository.ts';
import type { HeldTickets } from '../held-tickets.ts';
import { Download, type DownloadHandle, type DownloadRequest, type TransferProgress } from './download.ts';
import { openBlob } from './open-blob.ts';
import { PieceSigner } from './piece-signer.ts';
import { Ticker } from './ticker.ts';
import { TrackerClient } from './tracker-client.ts';
import { UplinkClient } from './uplink-client.ts';

/** The maximum number of concurrent blob downloads on this host. Docker requests only a few at a time. */
const DOWNLOADS_MAX = 240;

export interface SwarmDeps {
  readonly blobs: Blobs;
  readonly blobBucket: () => Pick<BlobBucket, 'canRead'>;
  readonly records: CatalogView;
  readonly peers: BlobPeers;
  readonly heldTickets: HeldTickets;
  readonly calls: Calls;
  readonly identity: Identity;
  readonly send: (to: HostId, message: SwarmMessage) => void;
  readonly clock: Clock;
  readonly log: Log;
  /** Returns the size of a blob if this host has all of it. */
  readonly heldBytes: (digest: Digest) => number | undefined;
  /** Called when a piece of any blob arrives. */
  readonly onPiece: () => void;
}

/** Runs peer-to-peer downloads. The peer state machine in `core/swarm` decides which pieces to transfer, and `Blobs` transfers them. */
export class Swarm {
  readonly #deps: SwarmDeps;
  readonly #peerState;
  readonly #downloads = new Map<Digest, Download>();
  readonly #limit = new SharedLimit('blob-downloads', DOWNLOADS_MAX);
  readonly #fetches = new Map<string, AbortController>();
  readonly #signer: PieceSigner;
  readonly #ticker: Ticker;
  readonly #trackerClient: TrackerClient;
  readonly #uplinkClient: UplinkClient;
  #isStopped = false;

  constructor(deps: SwarmDeps) {
    this.#deps = deps;
    this.#peerState = createPeer({ self: deps.peers.hostId, distanceOf: (peer) => deps.peers.distanceOf(peer) });
    this.#signer = new PieceSigner(deps.identity);
    this.#ticker = new Ticker({
      clock: deps.clock,
      periodMs: SWARM_TICK_MS,
      isActive: () => !isIdle(this.#peerState),
      onTick: () => this.#step({ type: 'tick' }),
    });
    this.#trackerClient = new TrackerClient({
      ...deps,
      isActive: (download) => this.#downloads.get(download.blob.digest) === download,
      onPeers: ({ blob: { digest } }, peers) => this.#step({ type: 'peers', digest, peers }),
      onRefused: (download, error) => this.#end(download.blob.digest, download, error),
    });
    this.#uplinkClient = new UplinkClient({
      ...deps,
      onPiece: (...piece) => this.originPiece(...piece),
      onRefused: (download, error) => this.#end(download.blob.digest, download, error),
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#ticker.stop();
    this.#trackerClient.stop();
    for (const cancel of this.#fetches.values()) cancel.abort();
    for (const [digest, download] of this.#downloads) this.#end(digest, download, stopping());
    this.#signer.clear();
  }

  /** Returns the progress of a blob, or undefined if it is not downloading. */
  progressOf(digest: Digest): TransferProgress | undefined {
    const download = this.#downloads.get(digest);
    return download?.progress(this.#deps.clock.monotonicMs());
  }

  transfers(): readonly TransferProgress[] {
    const nowMs = this.#deps.clock.monotonicMs();
    return [...this.#downloads.values()].filter(({ isOpen }) => isOpen).map((download) => download.progress(nowMs));
  }

  /**
   * Downloads a blob to this host. Concurrent callers share one download, which is cancelled when the last of them aborts.
   *
   * @throws ShoalError rate-limited if too many downloads are in progress
   */
  download(blob: DownloadRequest, signal: AbortSignal): DownloadHandle {
    signal.throwIfAborted();
    const download = this.#downloads.get(blob.digest) ?? this.#begin(blob);
    download.users += 1;
    if (blob.isForOthers !== true) download.isOwn = true;
    download.origin ??= blob.origin ?? (this.#deps.blobBucket().canRead(blob.digest) ? BUCKET_ORIGIN : undefined);
    if (blob.holder !== undefined) download.holderNamedAtMs = this.#deps.clock.monotonicMs();
    this.#findSources(download);
    if (blob.holder !== undefined && download.isOpen) this.#addPeer(download, blob.holder);
    const aborted = Promise.withResolvers<never>();
    const leave = () => {
      aborted.reject(signal.reason);
      download.users -= 1;
      // Docker can read the last byte before the store marks the blob complete. Keep it open, because peers may still need pieces.
      if (download.users === 0 && !download.have.isFull) this.#cancel(blob.digest, download);
    };
    const settle = () => signal.removeEventListener('abort', leave);
    signal.addEventListener('abort', leave, { once: true });
    download.done.promise.then(settle, settle);
    const opened = Promise.race([download.opened.promise, aborted.promise]);
    const done = Promise.race([download.done.promise, aborted.promise]);
    for (const promise of [aborted.promise, opened, done]) promise.catch(() => undefined);
    return { opened, done };
  }

  /** Called when a piece of an open blob arrives from the upstream. */
  originPiece(digest: Digest, piece: number, sha256: string): void {
    this.#downloads.get(digest)?.gain(piece, 'origin');
    this.#step({ type: 'origin-piece', digest, piece, sha256 });
    this.#deps.onPiece();
  }

  /** Handles a message from a peer. An offer that would be accepted is dropped if its signature is invalid. */
  async receive(from: HostId, message: SwarmMessage): Promise<void> {
    const needsCheck = message.type === 'swarm-offer' && wouldAccept(this.#peerState, from, message);
    if (needsCheck && !(await this.#isProven(from, message))) return;
    if (!this.#isStopped) this.#step({ type: 'message', from, message });
  }

  /** Moves downloads to their new trackers after a membership change. */
  membersChanged(): void {
    for (const download of this.#downloads.values()) if (download.isOpen) this.#trackerClient.follow(download);
  }

  /** Called when a member dies, leaves or is evicted. */
  gone(peer: HostId): void {
    this.#step({ type: 'gone', peer });
  }

  /** Called when a blob is complete in this host's store. An upload can overtake its download, which would hide the blob from peers. */
  stored(digest: Digest): void {
    const download = this.#downloads.get(digest);
    if (download?.isOpen !== true || download.have.isFull) return;
    this.#settle(digest, download);
    this.#leave(download);
  }

  /** Called when a blob is removed from this host's store. Fails its download, if there is one. */
  removed(digest: Digest): void {
    const download = this.#downloads.get(digest);
    if (download?.isOpen === true)
      this.#end(digest, download, new ShoalError('not-found', msg('images.blob-deleted', { digest })));
    this.#step({ type: 'closed', digest });
    this.#signer.forget(digest);
  }

  #begin(blob: DownloadRequest): Download {
    const tenant = blob.repository === undefined ? undefined : tenantOfRepository(this.#deps.records, blob.repository);
    const download = new Download(blob, this.#deps.clock.monotonicMs());
    // Any guest's pull starts downloads, so even a single team leaves room for the mesh admins, who count as one more.
    const { release } = this.#limit.take(tenant && { ...tenant, teamCount: tenant.teamCount + 1 });
    download.done.promise.then(release, release);
    this.#downloads.set(blob.digest, download);
    this.#open(download).catch((error: unknown) => this.#end(blob.digest, download, asShoalError(error)));
    return download;
  }

  async #open(download: Download): Promise<void> {
    const { digest, holder } = download.blob;
    const pieces = await openBlob(download, this.#deps);
    if (this.#downloads.get(digest) !== download) return;
    if (pieces.isComplete) {
      this.#settle(digest, download);
      return;
    }
    download.resume(pieces.have);
    download.isOpen = true;
    this.#step(openedEvent(digest, pieces));
    if (holder !== undefined) this.#addPeer(download, holder);
    this.#findSources(download);
  }

  #findSources(download: Download): void {
    (this.#deps.peers.canShare() ? this.#trackerClient : this.#uplinkClient).begin(download);
  }

  #addPeer({ blob: { digest } }: Download, holder: HostId): void {
    if (holder !== this.#deps.peers.hostId) this.#step({ type: 'peers', digest, peers: [holder] });
  }

  #step(event: PeerEvent): void {
    if (this.#isStopped) return;
    const { clock } = this.#deps;
    const context = { nowMs: clock.monotonicMs(), rng: () => clock.random() };
    const effects = stepPeer(this.#peerState, event, context);
    this.#ticker.wake();
    for (const effect of effects) this.#apply(effect);
  }

  #apply(effect: PeerEffect): void {
    const { send, log } = this.#deps;
    switch (effect.type) {
      case 'send':
        send(effect.to, effect.message);
        break;
      case 'offer':
        void this.#offer(effect);
        break;
      case 'fetch':
        void this.#fetch(effect);
        break;
      case 'cancel':
        this.#fetches.get(fetchKey(effect))?.abort();
        break;
      case 'complete':
        void this.#complete(effect.digest);
        break;
      case 'lookup':
        void this.#lookup(effect);
        break;
      case 'need-peers': {
        const download = this.#downloads.get(effect.digest);
        if (download?.isOpen === true) void this.#trackerClient.join(download);
        break;
      }
      case 'banned':
        log.warn(
          { peer: effect.peer, digest: effect.digest, why: effect.why },
          'banned a peer temporarily for sending corrupt pieces or not sending them',
        );
        break;
    }
  }

  async #offer(effect: Extract<PeerEffect, { type: 'offer' }>): Promise<void> {
    const { to, digest, sizeBytes, piece, sha256, proof } = effect;
    const signed = proof ?? (await this.#signer.make(digest, sizeBytes, piece, sha256));
    if (!this.#isStopped) this.#deps.send(to, { type: 'swarm-offer', digest, piece, proof: signed });
  }

  async #isProven(
    from: HostId,
    { digest, piece, proof }: Extract<SwarmMessage, { type: 'swarm-offer' }>,
  ): Promise<boolean> {
    const download = this.#downloads.get(digest);
    if (download === undefined) return true;
    const { identity, peers, log } = this.#deps;
    const hex = Buffer.from(proof.sha256).toString('hex');
    const statement = Buffer.from(pieceStatement(digest, download.blob.sizeBytes, piece, hex));
    const isSigned = await identity.verify(proof.maker, statement, proof.signature);
    // Only a member's signature counts, because an attacker could create a new key for every piece. Evicted members still count:
    // otherwise the pieces that they signed could not be shared until some host has the complete blob.
    if (isSigned && peers.wasAdmitted(proof.maker)) return true;
    log.debug({ from, digest, piece, maker: proof.maker }, 'dropped an offer with an invalid signature');
    return false;
  }

  async #fetch(effect: Extract<PeerEffect, { type: 'fetch' }>): Promise<void> {
    const { peers } = this.#deps;
    const { digest, piece, from, sizeBytes, sha256 } = effect;
    const key = fetchKey(effect);
    const cancel = new AbortController();
    this.#fetches.set(key, cancel);
    const source = peers.sourceOf(from);
    const outcome = await this.#fetchPiece({ digest, sizeBytes, piece, sha256 }, source, cancel.signal);
    if (this.#fetches.get(key) === cancel) this.#fetches.delete(key);
    const download = this.#downloads.get(digest);
    if (outcome.ok) download?.gain(piece, from);
    if (!outcome.ok && outcome.reason === 'not-stored' && download !== undefined) {
      this.#end(digest, download, new ShoalError('not-stored', msg('images.no-space-for-blob', { digest })));
    }
    this.#step({ type: 'fetched', digest, piece, from, end: outcome.ok ? 'ok' : outcome.reason });
    if (outcome.ok) this.#deps.onPiece();
  }

  /** Never throws, because the state machine waits for a result of every fetch. */
  async #fetchPiece(
    piece: Omit<FetchPiece, 'from'>,
    from: PieceSource | undefined,
    signal: AbortSignal,
  ): Promise<FetchedPiece> {
    if (from === undefined) return { ok: false, reason: 'unreachable' };
    try {
      return await this.#deps.blobs.fetchPiece({ ...piece, from }, signal);
    } catch (error) {
      this.#deps.log.warn({ error, digest: piece.digest }, 'could not fetch a piece');
      return { ok: false, reason: 'cancelled' };
    }
  }

  async #complete(digest: Digest): Promise<void> {
    const { blobs, log } = this.#deps;
    const download = this.#downloads.get(digest);
    try {
      const isAllFromOrigin = download?.originBytes === download?.blob.sizeBytes || !this.#deps.peers.canShare();
      const mismatchError = isAllFromOrigin ? upstreamMismatch(digest, download?.origin) : peerMismatch(digest);
      const { ok } = await blobs.complete(digest, mismatchError);
      if (!ok && isAllFromOrigin) throw mismatchError;
      if (ok && download !== undefined && this.#downloads.get(digest) === download) this.#settle(digest, download);
      if (!ok) {
        log.warn({ digest }, 'the downloaded blob does not match its digest; downloading it again');
        if (download !== undefined) await this.#reopen(digest, download);
      }
      this.#step({ type: 'completed', digest, isValid: ok });
    } catch (error) {
      if (download !== undefined) this.#end(digest, download, asShoalError(error));
    }
  }

  async #reopen(digest: Digest, download: Download): Promise<void> {
    download.loseAll();
    if (download.users === 0) return this.#cancel(digest, download);
    await this.#deps.blobs.open(digest, download.blob.sizeBytes);
  }

  /** Handles a peer's request for a blob that is not open in the swarm. The blob is served if the store has all of it. */
  async #lookup({ digest, from, message }: Extract<PeerEffect, { type: 'lookup' }>): Promise<void> {
    if (message.type !== 'swarm-hello') return;
    const { blobs, heldBytes, send, log } = this.#deps;
    const opening = this.#downloads.get(digest);
    if (opening !== undefined) {
      // The blob is being opened right now. Wait for that, and then handle the message again.
      await opening.opened.promise.catch(() => undefined);
      if (this.#downloads.get(digest) === opening) return this.#step({ type: 'message', from, message });
    }
    try {
      // Do not trust the peer's size: opening a blob that this host lacks would reserve that much disk space.
      if (heldBytes(digest) !== message.sizeBytes) return send(from, { type: 'swarm-bye', digest });
      const pieces = await blobs.open(digest, message.sizeBytes);
      if (!pieces.isComplete) return;
      await blobs.touch([digest]);
      this.#step(openedEvent(digest, pieces));
      this.#step({ type: 'message', from, message });
    } catch (error) {
      log.debug({ digest, error }, 'could not open a blob that a peer requested');
    }
  }

  #settle(digest: Digest, download: Download): void {
    this.#downloads.delete(digest);
    download.resolve();
  }

  #end(digest: Digest, download: Download, error: ShoalError): void {
    if (this.#downloads.get(digest) !== download) return;
    this.#downloads.delete(digest);
    download.reject(error);
    this.#leave(download);
    const { blobs } = this.#deps;
    void blobs.fail(digest, error).catch(() => undefined);
    // Remove the corrupt pieces, so that a later download does not resume from them.
    if (error.code === UPSTREAM_MISMATCH) void blobs.remove([digest]).catch(() => undefined);
  }

  #cancel(digest: Digest, download: Download): void {
    this.#end(digest, download, new ShoalError('interrupted', msg('images.download-cancelled')));
  }

  #leave(download: Download): void {
    const { digest } = download.blob;
    if (!this.#isStopped) {
      const cancels = [...this.#fetches].filter(([key]) => key.startsWith(`${digest} `));
      this.#step({ type: 'closed', digest });
      for (const [, cancel] of cancels) cancel.abort();
    }
    this.#trackerClient.leave(download);
  }
}

const fetchKey = ({ digest, piece, from }: { digest: Digest; piece: number; from: HostId }): string =>
  `${digest} ${piece} ${from}`;

const openedEvent = (digest: Digest, { sizeBytes, have, sha256, isComplete }: BlobPieces): PeerEvent => ({
  type: 'opened',
  digest,
  sizeBytes,
  have,
  sha256,
  isComplete,
});

const asShoalError = (error: unknown): ShoalError => {
  if (error instanceof ShoalError) return error;
  throw error;
};

/** The error code for corrupt data from the upstream. No member caused it, and a retry would get the same data. */
export const UPSTREAM_MISMATCH = 'image-not-found';

const upstreamMismatch = (digest: Digest, origin: string | undefined): ShoalError =>
  new ShoalError(
    UPSTREAM_MISMATCH,
    origin === BUCKET_ORIGIN
      ? msg('storage.object-corrupt', { digest })
      : msg('images.upstream-blob-corrupt', { digest }),
  );

/** The code is retryable, so waiting clients try again. */
const peerMismatch = (digest: Digest): ShoalError =>
  new ShoalError('not-ready', msg('images.peer-blob-corrupt', { digest }));

const stopping = (): ShoalError => new ShoalError('not-ready', msg('images.agent-stopping'));
