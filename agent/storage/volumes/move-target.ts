import Type from 'typebox';
import { isAborted, isTemporary, messageOfError, ShoalError } from '../../../protocol/errors.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { Bytes, OperationIdSchema, VolumeName } from '../../../protocol/schemas/foundation/common.ts';
import { CopyId } from '../../../protocol/schemas/storage/old-copy.ts';
import type { VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { imagesOf } from '../../../protocol/workloads/extra-containers.ts';
import { operationRecords } from '../../foundation/catalog/records.ts';
import { isLost } from '../../foundation/docker/engine.ts';
import type { VolumesContext } from './context.ts';
import { copiesMadeBy, hasTakenEffect } from './core/copies.ts';
import { type CopyChange, changeCopies } from './core/copy-writes.ts';
import { usesOfAll } from './core/mounts.ts';
import type { VolumeMove } from './core/operations.ts';
import { readVolumeMove } from './core/operations.ts';
import type { DataHost } from './data-host.ts';
import { retryTimeouts, SLOW_HOST_MS } from './retry-timeouts.ts';
import type { Arrivals } from './start-guard.ts';
import { serveWithRecords } from './volume-calls.ts';

/** A move to this host. */
interface Incoming {
  readonly ended: AbortController;
  images: 'pulling' | 'present' | ShoalError;
  /** The number of containers that were started on the new copies, or may have been. */
  starts: number;
  /** Ends the latest ticket of each volume. */
  readonly tickets: Map<string, AbortController>;
}

/** Implements `Arrivals.takeOver`. `requestSwitch` returns true if this host's records then show the result. */
export async function takeOver(
  { records, waitUntil }: VolumesContext,
  copies: readonly VolumeCopy[],
  signal: AbortSignal,
  requestSwitch: (move: VolumeMove) => Promise<boolean>,
): Promise<void> {
  for (const { operationId } of copies.filter(({ state }) => state === 'filling')) {
    const isDecided = async () => {
      const move = readVolumeMove(records, operationId);
      return move?.state !== 'running' || hasTakenEffect(records, move) || requestSwitch(move);
    };
    await waitUntil(() => isDecided().catch(() => false), SLOW_HOST_MS, signal);
  }
}

/** Lets the target receive a volume until the signal aborts: in the copy that an outage has left unfinished, or else in a new one. */
export async function receiveCopy(
  { records }: VolumesContext,
  target: DataHost,
  move: VolumeMove,
  { volume, sizeBytes }: { readonly volume: string; readonly sizeBytes: number },
  signal: AbortSignal,
): Promise<{ copyId: string; ticket: string; arrivedBytes: number }> {
  const unfinished = copiesMadeBy(records, move).findLast(
    (copy) => copy.volume === volume && copy.state === 'filling' && copy.handover === undefined,
  );
  const kept = unfinished && (await target.localCopies.exists(unfinished, signal)) ? unfinished : undefined;
  const { id: copyId, dockerName } = kept ?? (await target.localCopies.stage(move.stack, volume, move.id, signal));
  const arrivedBytes = kept ? Math.min(sizeBytes, (await target.volumeFiles.measure(dockerName, signal)).sizeBytes) : 0;
  const ticket = await target.receive(dockerName, sizeBytes - arrivedBytes, move.hostId, signal);
  return { copyId, ticket, arrivedBytes };
}

/** The receiving side of moves. */
export class MoveTarget implements Arrivals {
  readonly #context: VolumesContext;
  readonly #incoming = new Map<OperationId, Incoming>();
  readonly #requestSwitch;
  /** Asks a move's target for the result of `receiveCopy`. */
  readonly requestTicket;
  /** Asks a move's target whether it has the images of the replicas that will start there. */
  readonly hasImages;

  /** @param onSwitch makes the target's copies current, for a move from this host */
  constructor(context: VolumesContext, local: DataHost, onSwitch: (id: OperationId) => Promise<void>) {
    this.#context = context;
    context.catalog.onChange((keys) => this.#incoming.size > 0 && keys.some(operationRecords.owns) && this.#prune());
    const request = Type.Object({ id: OperationIdSchema, volume: VolumeName, sizeBytes: Bytes });
    this.requestTicket = serveWithRecords(
      context,
      'volumes.receive',
      {
        request,
        response: Type.Object({ copyId: CopyId, ticket: Type.String({ maxLength: 8_192 }), arrivedBytes: Bytes }),
      },
      async ({ id, volume, sizeBytes }, from) => {
        const move = this.#read(id, from);
        const { ended, tickets } = this.#begin(move);
        const replaced = new AbortController();
        tickets.get(volume)?.abort(new ShoalError('interrupted', msg('operations.no-longer-needed')));
        tickets.set(volume, replaced);
        const signal = AbortSignal.any([ended.signal, replaced.signal, context.stopped]);
        return retryTimeouts(context, signal, () => receiveCopy(context, local, move, { volume, sizeBytes }, signal));
      },
      // The source must not repeat this call, because each one ends the previous ticket.
      SLOW_HOST_MS,
    );
    this.hasImages = serveWithRecords(
      context,
      'volumes.has-images',
      { request: OperationIdSchema, response: Type.Boolean() },
      async (id, from) => {
        const move = this.#read(id, from);
        const incoming = this.#begin(move);
        const { images } = incoming;
        // The next round of the move pulls again.
        if (isTemporary(images)) this.#pull(move, incoming);
        if (images instanceof ShoalError) throw images;
        return images === 'present';
      },
    );
    this.#requestSwitch = serveWithRecords(
      context,
      'volumes.switch',
      { request: OperationIdSchema, response: Type.Null() },
      (id) => onSwitch(id).then(() => null),
    );
  }

  /** Stops receiving for the moves that have ended. */
  #prune(): void {
    for (const [id, { ended }] of this.#incoming) {
      if (readVolumeMove(this.#context.records, id)?.state === 'running') continue;
      ended.abort(new ShoalError('interrupted', msg('operations.no-longer-needed')));
      this.#incoming.delete(id);
    }
  }

  takeOver(copies: readonly VolumeCopy[], signal: AbortSignal): Promise<void> {
    return takeOver(this.#context, copies, signal, (move) => this.requestSwitch(move, signal).then(() => true));
  }

  async requestSwitch(move: VolumeMove, signal: AbortSignal): Promise<void> {
    const { id, stack, hostId, steps, input } = move;
    // The member that has begun the move of a worker's volume also finishes it.
    const performer = steps[0]?.hostId ?? this.#context.performerOf(hostId);
    await this.#requestSwitch(performer, { stack, volumes: input.volumes }, id, signal);
  }

  /** Starts a container. If Docker refuses the very first start after a move, nothing was written, so the source is current again. */
  async start(copies: readonly VolumeCopy[], start: () => Promise<void>): Promise<void> {
    const { records, write } = this.#context;
    const id = copies.find(({ operationId }) => operationId && this.#incoming.has(operationId))?.operationId;
    const incoming = id && this.#incoming.get(id);
    if (incoming === undefined) return start();
    incoming.starts += 1;
    try {
      await start();
    } catch (error) {
      if (!(error instanceof ShoalError) || isLost(error) || isAborted(error)) throw error;
      incoming.starts -= 1;
      const move = readVolumeMove(records, id);
      if (incoming.starts === 0 && move?.state === 'running')
        await write(
          changeCopies(records, ...copiesMadeBy(records, move).map((copy): CopyChange => ({ do: 'delete', copy }))),
        );
      throw error;
    }
  }

  #read(id: OperationId, from: HostId): VolumeMove {
    const { records, view, hostId } = this.#context;
    const move = readVolumeMove(records, id);
    const isSender = move !== undefined && view.taskHostOf(move.hostId, from) === from;
    if (isSender && move.state === 'running' && move.input.toHostId === hostId) return move;
    throw new ShoalError('not-found', msg('operations.not-found', { id }));
  }

  /** Pulls the images while the data is copied, so that the pull does not add to the downtime. */
  #begin(move: VolumeMove): Incoming {
    const known = this.#incoming.get(move.id);
    if (known !== undefined) return known;
    const incoming: Incoming = { ended: new AbortController(), images: 'pulling', starts: 0, tickets: new Map() };
    this.#incoming.set(move.id, incoming);
    this.#pull(move, incoming);
    return incoming;
  }

  #pull({ stack, input: { volumes } }: VolumeMove, incoming: Incoming): void {
    const { records, fetchImage, stopped } = this.#context;
    incoming.images = 'pulling';
    const signal = AbortSignal.any([incoming.ended.signal, stopped]);
    const images = usesOfAll(records, stack, volumes).flatMap(({ version }) => imagesOf(version));
    Promise.all(
      images.map(({ image, resolvedImage }) =>
        retryTimeouts(this.#context, signal, () =>
          fetchImage({ image, ...(resolvedImage && { resolvedImage }) }, signal),
        ),
      ),
    ).then(
      () => {
        incoming.images = 'present';
      },
      (error: unknown) => {
        incoming.images = error instanceof ShoalError ? error : new ShoalError('internal', messageOfError(error));
      },
    );
  }
}
