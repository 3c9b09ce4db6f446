import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import { pieceStatement, type SwarmMessage } from '../../mesh/core/swarm-messages.ts';
import type { Identity } from '../../mesh/identity.ts';
import type { BlobPieces } from '../blob-store/blob-store.ts';
import type { Blobs, FetchedPiece, FetchPiece, PieceSource } from '../blobs.ts';
import type { ImageCalls } from '../calls.ts';
import type { PeerEffect, PeerEvent } from '../core/swarm/events.ts';
import { SWARM_TICK_MS } from '../core/swarm/limits.ts';
import { createPeer, isIdle, stepPeer, wouldAccept } from '../core/swarm/peer.ts';
import type { ImagePeers } from '../image-peers.ts';
import { Joining } from './joining.ts';
import { openInTurn } from './opening.ts';
import { Proofs } from './proofs.ts';
import { Ticks } from './ticks.ts';
import { type Fetching, type TransferProgress, Want, type WantedBlob } from './want.ts';

/** The maximum number of concurrent blob downloads on this host. Docker requests only a few at a time. */
const WANTED_MAX = 240;

export interface SwarmParts {
  readonly blobs: Blobs;
  readonly peers: ImagePeers;
  readonly calls: ImageCalls;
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
  readonly #parts: SwarmParts;
  readonly #peerState;
  readonly #wants = new Map<Digest, Want>();
  readonly #fetches = new Map<string, AbortController>();
  readonly #proofs: Proofs;
  readonly #ticks: Ticks;
  readonly #joining: Joining;
  #isStopped = false;

  constructor(parts: SwarmParts) {
    this.#parts = parts;
    this.#peerState = createPeer({ self: parts.peers.hostId });
    this.#proofs = new Proofs(parts.identity);
    this.#ticks = new Ticks({
      clock: parts.clock,
      periodMs: SWARM_TICK_MS,
      isActive: () => !isIdle(this.#peerState),
      onTick: () => this.#step({ type: 'tick' }),
    });
    this.#joining = new Joining({
      ...parts,
      isWanted: (want) => this.#wants.get(want.blob.digest) === want,
      onPeers: ({ blob: { digest } }, peers) => this.#step({ type: 'peers', digest, peers }),
      onRefused: (want, error) => this.#end(want.blob.digest, want, error),
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#ticks.stop();
    this.#joining.stop();
    for (const cancel of this.#fetches.values()) cancel.abort();
    for (const [digest, want] of this.#wants) this.#end(digest, want, stopping());
    this.#proofs.clear();
  }

  /** Returns the progress of a blob, or undefined if it is not downloading. */
  progressOf(digest: Digest): TransferProgress | undefined {
    const want = this.#wants.get(digest);
    return want?.progress(this.#parts.clock.monotonicMs());
  }

  transfers(): readonly TransferProgress[] {
    const nowMs = this.#parts.clock.monotonicMs();
    return [...this.#wants.values()].filter(({ isOpen }) => isOpen).map((want) => want.progress(nowMs));
  }

  /**
   * Downloads a blob to this host. Concurrent callers share one download, which is cancelled when the last of them aborts.
   *
   * @throws ShoalError rate-limited if too many downloads are in progress
   */
  want(blob: WantedBlob, signal: AbortSignal): Fetching {
    signal.throwIfAborted();
    const want = this.#wants.get(blob.digest) ?? this.#begin(blob);
    want.users += 1;
    if (blob.isLease !== true) want.isOwn = true;
    want.origin ??= blob.origin;
    this.#joining.begin(want);
    if (blob.holder !== undefined && want.isOpen) this.#introduce(want, blob.holder);
    const aborted = Promise.withResolvers<never>();
    const leave = () => {
      aborted.reject(signal.reason);
      want.users -= 1;
      // Docker can read the last byte before the store marks the blob complete. Keep it open, because peers may still need pieces.
      if (want.users === 0 && !want.have.isFull) this.#giveUp(blob.digest, want);
    };
    const settle = () => signal.removeEventListener('abort', leave);
    signal.addEventListener('abort', leave, { once: true });
    want.done.promise.then(settle, settle);
    const opened = Promise.race([want.opened.promise, aborted.promise]);
    const done = Promise.race([want.done.promise, aborted.promise]);
    for (const promise of [aborted.promise, opened, done]) promise.catch(() => undefined);
    return { opened, done };
  }

  /** Called when a piece of an open blob arrives from the upstream. */
  originPiece(digest: Digest, piece: number, sha256: string): void {
    this.#wants.get(digest)?.gain(piece, 'origin');
    this.#step({ type: 'origin-piece', digest, piece, sha256 });
    this.#parts.onPiece();
  }

  /** Handles a message from a peer. An offer that would be accepted is dropped if its signature is invalid. */
  async receive(from: HostId, message: SwarmMessage): Promise<void> {
    const isToCheck = message.type === 'swarm-offer' && wouldAccept(this.#peerState, from, message);
    if (isToCheck && !(await this.#isProven(from, message))) return;
    if (!this.#isStopped) this.#step({ type: 'message', from, message });
  }

  /** Moves downloads to their new trackers after a membership change. */
  membersChanged(): void {
    for (const want of this.#wants.values()) if (want.isOpen) this.#joining.follow(want);
  }

  /** Called when a member dies, leaves or is evicted. */
  gone(peer: HostId): void {
    this.#step({ type: 'gone', peer });
  }

  /** Called when a blob is removed from this host's store. Fails its download, if there is one. */
  removed(digest: Digest): void {
    const want = this.#wants.get(digest);
    if (want?.isOpen === true)
      this.#end(digest, want, new ShoalError('not-found', msg('images.blob-deleted', { digest })));
    this.#step({ type: 'closed', digest });
    this.#proofs.forget(digest);
  }

  #begin(blob: WantedBlob): Want {
    if (this.#wants.size >= WANTED_MAX) {
      throw new ShoalError('rate-limited', msg('images.too-many-downloads', { max: WANTED_MAX }));
    }
    const want = new Want(blob, this.#parts.clock.monotonicMs());
    this.#wants.set(blob.digest, want);
    this.#open(want).catch((error: unknown) => this.#end(blob.digest, want, asShoalError(error)));
    return want;
  }

  async #open(want: Want): Promise<void> {
    const { digest, holder } = want.blob;
    const pieces = await openInTurn(want, this.#parts);
    if (this.#wants.get(digest) !== want) return;
    if (pieces.isComplete) {
      this.#settle(digest, want);
      return;
    }
    want.resume(pieces.have);
    want.isOpen = true;
    this.#step(openedEvent(digest, pieces));
    if (holder !== undefined) this.#introduce(want, holder);
    this.#joining.begin(want);
  }

  #introduce({ blob: { digest } }: Want, holder: HostId): void {
    if (holder !== this.#parts.peers.hostId) this.#step({ type: 'peers', digest, peers: [holder] });
  }

  #step(event: PeerEvent): void {
    if (this.#isStopped) return;
    const { clock } = this.#parts;
    const context = { nowMs: clock.monotonicMs(), rng: () => clock.random() };
    const effects = stepPeer(this.#peerState, event, context);
    this.#ticks.wake();
    for (const effect of effects) this.#carryOut(effect);
  }

  #carryOut(effect: PeerEffect): void {
    const { send, log } = this.#parts;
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
        const want = this.#wants.get(effect.digest);
        if (want?.isOpen === true) void this.#joining.join(want);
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
    const shown = proof ?? (await this.#proofs.make(digest, sizeBytes, piece, sha256));
    if (!this.#isStopped) this.#parts.send(to, { type: 'swarm-offer', digest, piece, proof: shown });
  }

  async #isProven(
    from: HostId,
    { digest, piece, proof }: Extract<SwarmMessage, { type: 'swarm-offer' }>,
  ): Promise<boolean> {
    const want = this.#wants.get(digest);
    if (want === undefined) return true;
    const { identity, peers, log } = this.#parts;
    const hex = Buffer.from(proof.sha256).toString('hex');
    const statement = Buffer.from(pieceStatement(digest, want.blob.sizeBytes, piece, hex));
    const isSigned = await identity.verify(proof.maker, statement, proof.signature);
    // Only a member's signature counts, because an attacker could create a new key for every piece. Evicted members still count:
    // otherwise the pieces that they signed could not be shared until some host has the complete blob.
    if (isSigned && peers.wasAdmitted(proof.maker)) return true;
    log.debug({ from, digest, piece, maker: proof.maker }, 'dropped an offer with an invalid signature');
    return false;
  }

  async #fetch(effect: Extract<PeerEffect, { type: 'fetch' }>): Promise<void> {
    const { peers } = this.#parts;
    const { digest, piece, from, sizeBytes, sha256 } = effect;
    const key = fetchKey(effect);
    const cancel = new AbortController();
    this.#fetches.set(key, cancel);
    const source = peers.sourceOf(from);
    const outcome = await this.#take({ digest, sizeBytes, piece, sha256 }, source, cancel.signal);
    if (this.#fetches.get(key) === cancel) this.#fetches.delete(key);
    const want = this.#wants.get(digest);
    if (outcome.ok) want?.gain(piece, from);
    if (!outcome.ok && outcome.reason === 'not-stored' && want !== undefined) {
      this.#end(digest, want, new ShoalError('not-stored', msg('images.no-space-for-blob', { digest })));
    }
    this.#step({ type: 'fetched', digest, piece, from, end: outcome.ok ? 'ok' : outcome.reason });
    if (outcome.ok) this.#parts.onPiece();
  }

  /** Never throws, because the state machine waits for a result of every fetch. */
  async #take(
    piece: Omit<FetchPiece, 'from'>,
    from: PieceSource | undefined,
    signal: AbortSignal,
  ): Promise<FetchedPiece> {
    if (from === undefined) return { ok: false, reason: 'unreachable' };
    try {
      return await this.#parts.blobs.fetchPiece({ ...piece, from }, signal);
    } catch (error) {
      this.#parts.log.warn({ error, digest: piece.digest }, 'could not fetch a piece');
      return { ok: false, reason: 'cancelled' };
    }
  }

  async #complete(digest: Digest): Promise<void> {
    const { blobs, log } = this.#parts;
    const want = this.#wants.get(digest);
    try {
      const isAllFromOrigin = want?.originBytes === want?.blob.sizeBytes;
      const mismatchError = isAllFromOrigin ? falseOrigin(digest) : falsePieces(digest);
      const { ok } = await blobs.complete(digest, mismatchError);
      if (!ok && isAllFromOrigin) throw mismatchError;
      if (ok && want !== undefined && this.#wants.get(digest) === want) this.#settle(digest, want);
      if (!ok) {
        log.warn({ digest }, 'the downloaded blob does not match its digest; downloading it again');
        if (want !== undefined) await this.#reopen(digest, want);
      }
      this.#step({ type: 'completed', digest, isValid: ok });
    } catch (error) {
      if (want !== undefined) this.#end(digest, want, asShoalError(error));
    }
  }

  async #reopen(digest: Digest, want: Want): Promise<void> {
    want.loseAll();
    if (want.users === 0) return this.#giveUp(digest, want);
    await this.#parts.blobs.open(digest, want.blob.sizeBytes);
  }

  /** Handles a peer's request for a blob that is not open in the swarm. The blob is served if the store has all of it. */
  async #lookup({ digest, from, message }: Extract<PeerEffect, { type: 'lookup' }>): Promise<void> {
    if (message.type !== 'swarm-hello') return;
    const { blobs, heldBytes, send, log } = this.#parts;
    const coming = this.#wants.get(digest);
    if (coming !== undefined) {
      // The blob is being opened right now. Wait for that, and then handle the message again.
      await coming.opened.promise.catch(() => undefined);
      if (this.#wants.get(digest) === coming) return this.#step({ type: 'message', from, message });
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

  #settle(digest: Digest, want: Want): void {
    this.#wants.delete(digest);
    want.resolve();
  }

  #end(digest: Digest, want: Want, error: ShoalError): void {
    if (this.#wants.get(digest) !== want) return;
    this.#wants.delete(digest);
    want.reject(error);
    this.#leave(want);
    const { blobs } = this.#parts;
    void blobs.fail(digest, error).catch(() => undefined);
    // Remove the corrupt pieces, so that a later download does not resume from them.
    if (error.code === FALSE_ORIGIN) void blobs.remove([digest]).catch(() => undefined);
  }

  #giveUp(digest: Digest, want: Want): void {
    this.#end(digest, want, new ShoalError('cancelled', msg('images.download-cancelled')));
  }

  #leave(want: Want): void {
    const { digest } = want.blob;
    if (!this.#isStopped) {
      const cancels = [...this.#fetches].filter(([key]) => key.startsWith(`${digest} `));
      this.#step({ type: 'closed', digest });
      for (const [, cancel] of cancels) cancel.abort();
    }
    this.#joining.leave(want);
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

/** The error code for corrupt data from the upstream. No member is at fault, and a retry would get the same data. */
export const FALSE_ORIGIN = 'image-not-found';

const falseOrigin = (digest: Digest): ShoalError =>
  new ShoalError(FALSE_ORIGIN, msg('images.upstream-blob-corrupt', { digest }));

/** The code is retryable, so waiting clients try again. */
const falsePieces = (digest: Digest): ShoalError =>
  new ShoalError('not-ready', msg('images.peer-blob-corrupt', { digest }));

const stopping = (): ShoalError => new ShoalError('not-ready', msg('images.agent-stopping'));
