import { crc32 } from 'node:zlib';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { ContainerId } from '../../../../protocol/ids.ts';
import { idPrefix, ulid } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { WalChain } from '../../../../protocol/schemas/data/backups/wal.ts';
import type { LogPoint } from './core/positions.ts';
import {
  historyFileOf,
  nextPoint,
  parseForks,
  pointOf,
  positionOf,
  segmentFileOf,
  timelineAt,
} from './core/positions.ts';
import type { LogWrite } from './frames.ts';
import { LOG_WRITE_BYTES_MAX } from './frames.ts';
import type { LogSession } from './log-session.ts';

const PAGE_BYTES = 8_192;
const HISTORY_BYTES_MAX = 64 * 1_024;

/** Prepares to read the log of a primary, and returns the means to start, check and extend a chain with it. */
export async function openLogReader(session: LogSession, containerId: ContainerId, volume: string) {
  let flushed = await session.flushed();
  session.keepFrom(0);
  const { timeline } = flushed;
  const { systemId, segmentBytes, keepBytes, startedMs } = await session.facts();
  const history = (of: number) => session.read(historyFileOf(of), 0, HISTORY_BYTES_MAX);
  const forks = parseForks((await history(timeline)).toString());
  const read = (point: LogPoint, sizeBytes: number) =>
    session.read(segmentFileOf(point, segmentBytes), point.lsn % segmentBytes, sizeBytes);
  const pointAfter = ({ end }: WalChain) => nextPoint(pointOf(end.position), forks, timeline, segmentBytes);

  return {
    keepBytes,

    /** Starts a chain at the last page. Its base will have everything before that. */
    start(random: () => number): WalChain {
      const { lsn, afterMs } = flushed;
      const position = positionOf({ timeline, lsn: Math.floor((lsn - 1) / PAGE_BYTES) * PAGE_BYTES });
      return {
        id: idPrefix.backup + ulid(afterMs, random),
        volume,
        sinceMs: afterMs,
        end: { position, readMs: afterMs, completeMs: afterMs },
      };
    },

    /** Says whether the server's log continues a chain, is of another history, or no longer has what follows the chain. */
    async compare(chain: WalChain): Promise<'continues' | 'other' | 'gap'> {
      const { source, end } = chain;
      const last = pointOf(end.position);
      const shared = [...forks, flushed].find((each) => each.timeline === last.timeline);
      if (source?.systemId !== systemId || chain.volume !== volume || shared === undefined) return 'other';
      // A promoted standby may lack log that no client has seen. Unlike a restored copy, it has run beside the old primary.
      const wasStandby = shared !== flushed && startedMs < end.completeMs;
      if (!wasStandby) {
        if (shared.lsn < last.lsn) return 'other';
        const { lsn } = pointOf(source.position);
        const bytes = await read({ lsn, timeline: timelineAt(lsn, forks, timeline, segmentBytes) }, source.sizeBytes);
        if (bytes.length === 0) return 'gap';
        if (crc32(bytes) !== source.checksum) return 'other';
      }
      const next = pointAfter(chain);
      return next.lsn < flushed.lsn && (await read(next, 1)).length === 0 ? 'gap' : 'continues';
    },

    /** Reads the next part of the log, and returns the chain with it. */
    async extend(chain: WalChain): Promise<{ chain: WalChain; writes: LogWrite[]; isCaughtUp: boolean }> {
      const point = pointAfter(chain);
      const { completeMs: afterMs } = chain.end;
      if (point.lsn >= flushed.lsn) flushed = await session.flushed();
      const offset = point.lsn % segmentBytes;
      const sizeBytes = Math.min(flushed.lsn - point.lsn, segmentBytes - offset, LOG_WRITE_BYTES_MAX);
      const bytes = sizeBytes > 0 ? await read(point, sizeBytes) : Buffer.alloc(0);
      // The next session finds out what has happened.
      if (bytes.length !== sizeBytes || flushed.timeline !== timeline)
        throw new ShoalError('conflict', msg('wal.behind'));
      const lsn = point.lsn + sizeBytes;
      const isCaughtUp = lsn === flushed.lsn;
      const completeMs = isCaughtUp ? Math.max(afterMs, flushed.beforeMs) : afterMs;
      if (sizeBytes === 0) return { chain: { ...chain, end: { ...chain.end, completeMs } }, writes: [], isCaughtUp };

      const writes = [{ file: segmentFileOf(point, segmentBytes), offset, lsn, afterMs, bytes }];
      if (point.timeline > pointOf(chain.end.position).timeline)
        writes.unshift({
          file: historyFileOf(point.timeline),
          offset: 0,
          lsn,
          afterMs,
          bytes: await history(point.timeline),
        });
      // The rest of a segment that was switched is empty in every history.
      const source =
        chain.source && !bytes.some(Boolean)
          ? chain.source
          : { systemId, containerId, position: positionOf(point), sizeBytes, checksum: crc32(bytes) };
      const end = {
        position: positionOf({ ...point, lsn }),
        readMs: Math.max(chain.end.readMs, flushed.afterMs),
        completeMs,
      };
      return { chain: { ...chain, end, source }, writes, isCaughtUp };
    },
  };
}

export type WalReader = Awaited<ReturnType<typeof openLogReader>>;
