import { IN_MESH } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { WalChain, WalEnd, WalPiece } from '../../../../protocol/schemas/data/backups/wal.ts';
import { WAL_CHAINS_MAX } from '../../../../protocol/schemas/data/backups/wal.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import { archivesIn } from '../../../storage/archives/core/archives-of.ts';
import { stewardKeyOf } from '../../../storage/volumes/records.ts';
import type { DatabaseId } from '../../databases/core/databases.ts';
import { backupOriginOf } from '../core/owners.ts';
import { joinData, sumOf } from '../core/places.ts';
import { pieceKeyOf, walArchiveOf, walArchiveWrite, walPiecesOf } from './core/chains.ts';
import { piecePathOf } from './core/offsite-log.ts';
import { pointOf } from './core/positions.ts';
import type { WalDeps } from './deps.ts';
import type { LogWrite } from './frames.ts';
import { encodeLogWrite, encodePiece } from './frames.ts';

/** A smaller and younger piece is stored again with the log that follows it, so that a quiet database needs few records. */
const PIECE_BYTES_MIN = 1024 ** 2;
const PIECE_AGE_MAX_MS = 3_600_000;

interface Entry {
  readonly from: WalEnd;
  readonly frames: readonly Buffer[];
}

/** The newest log of a chain, in the receiver's memory. Until it is stored, the server's slot keeps its second copy. */
export class LogTail {
  /** The chain as far as it has been read. */
  chain: WalChain;
  /** The last chain of the catalog, as this receiver has found or written it. */
  stored: WalChain | undefined;
  sizeBytes = 0;
  readonly #deps: WalDeps;
  readonly #id: DatabaseId;
  readonly #stackId: string;
  readonly #entries: Entry[] = [];
  /** The position up to which each target has the entries. */
  readonly #uploaded = new Map<string, string>();

  constructor(deps: WalDeps, id: DatabaseId, chain: WalChain) {
    this.#deps = deps;
    this.#id = id;
    this.#stackId = stackIdOf(deps.records, id.stack);
    this.chain = chain;
    this.stored = walArchiveOf(deps.records, id).chains.at(-1);
  }

  /** True if another receiver has stored log since, or the stack has another name. This tail is then never stored. */
  get isStale(): boolean {
    const { records } = this.#deps;
    const last = walArchiveOf(records, this.#id).chains.at(-1);
    const isOvertaken = last && (last.id !== this.stored?.id || last.end.position !== this.stored.end.position);
    return isOvertaken || stackIdOf(records, this.#id.stack) !== this.#stackId;
  }

  /** How much log the slot holds back for it. */
  get heldBytes(): number {
    return pointOf(this.chain.end.position).lsn - pointOf((this.stored ?? this.chain).end.position).lsn;
  }

  append(chain: WalChain, writes: readonly LogWrite[]): void {
    const frames = writes.map(encodeLogWrite);
    if (frames.length > 0) this.#entries.push({ from: this.chain.end, frames });
    this.sizeBytes += sumOf(frames, ({ length }) => length);
    this.chain = chain;
  }

  /** Stores the tail in the mesh, and records how far the chain reaches. Only one call may run at a time. */
  async store(signal: AbortSignal): Promise<void> {
    const { records, steward } = this.#deps;
    const { chain, stored, sizeBytes } = this;
    if (chain === stored || chain.source === undefined || this.isStale) return;
    const entries = [...this.#entries];
    const hasNews = chain.id !== stored?.id || chain.end.position !== stored.end.position;
    const piece = hasNews ? await this.#putEntries(IN_MESH, entries, signal) : undefined;
    await steward.change(stewardKeyOf(this.#id.stack), () => {
      if (this.isStale) return [];
      const archive = walArchiveOf(records, this.#id);
      // Retention moves the start.
      const { sinceMs } = archive.chains.find(({ id }) => id === chain.id) ?? chain;
      const chains = [...archive.chains.filter(({ id }) => id !== chain.id), { ...chain, sinceMs }].slice(
        -WAL_CHAINS_MAX,
      );
      return [...(piece ? [{ key: pieceKeyOf(piece), value: piece }] : []), walArchiveWrite({ ...archive, chains })];
    });
    this.stored = chain;
    if (sizeBytes < PIECE_BYTES_MIN && chain.end.completeMs - (entries[0]?.from.completeMs ?? 0) < PIECE_AGE_MAX_MS)
      return;
    this.#entries.splice(0, entries.length);
    this.sizeBytes -= sizeBytes;
  }

  /** Sends a target the new entries, and then the finished pieces that it lacks, newest first, for about `timeMs`. */
  async upload(target: string, timeMs: number, signal: AbortSignal): Promise<void> {
    const { records, steward, clock } = this.#deps;
    const deadlineMs = clock.monotonicMs() + timeMs;
    const fresh = this.#entries.filter(({ from }) => from.position >= (this.#uploaded.get(target) ?? ''));
    const sent = await this.#putEntries(target, fresh, signal);
    if (sent) this.#uploaded.set(target, sent.to.position);
    const isGrowing = ({ chain, from }: WalPiece) =>
      chain === this.chain.id && from.position === this.#entries[0]?.from.position;
    const lacked = walPiecesOf(records, this.#id).filter(
      (piece) =>
        !isGrowing(piece) &&
        archivesIn([piece.data]).length > 0 &&
        piece.data.refs.every(({ place }) => place !== target),
    );
    for (const piece of lacked.reverse()) {
      const data = await this.#deps.places.firstOf(piece.data, async (place, ref) =>
        Array.fromAsync(place.open(ref, signal)),
      );
      const added = await this.#put(target, piece, ReadableStream.from(data), signal);
      await steward.change(stewardKeyOf(piece.stack), () => {
        const now = records.get(pieceKeyOf(piece));
        return now?.to.position === piece.to.position
          ? [{ key: pieceKeyOf(now), value: { ...now, data: joinData([now.data, added]) } }]
          : [];
      });
      if (clock.monotonicMs() > deadlineMs) return;
    }
  }

  /** Stores the last entries as one piece. */
  async #putEntries(place: string, entries: readonly Entry[], signal: AbortSignal): Promise<WalPiece | undefined> {
    const { stack, name: database } = this.#id;
    const { id: chain, end: to } = this.chain;
    const [first] = entries;
    if (first === undefined) return undefined;
    const piece = { ...backupOriginOf(this.#deps.records, stack), database, chain, from: first.from, to };
    return {
      ...piece,
      data: await this.#put(place, piece, encodePiece(entries.flatMap(({ frames }) => frames)), signal),
    };
  }

  #put(place: string, piece: Omit<WalPiece, 'data'>, chunks: AsyncIterable<Uint8Array>, signal: AbortSignal) {
    const { records, places } = this.#deps;
    const { volume } = walArchiveOf(records, this.#id).chains.find(({ id }) => id === piece.chain) ?? this.chain;
    const options = { backupId: piece.chain, stack: piece.stack, isDefault: true, isWithoutOperation: true, signal };
    return places.get(place).put({ path: piecePathOf(this.#stackId, volume, piece), chunks }, options);
  }
}
