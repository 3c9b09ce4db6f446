/*
 * PostgreSQL's online backup, as one tar archive of the server's volume. It needs no pause, and no temporary copy.
 *
 * 1. A session starts the backup. Its temporary slot keeps the log, within the limit that `read-log.sh` sets.
 * 2. The files of the volume are read while the server writes to them. They are the base.
 * 3. The caller chooses the instant of the backup, and the position of the log is read then.
 * 4. `backup_label` and the log up to that position are appended. A server that starts on these files recovers exactly that far.
 *
 * Every step needs the one session, so a restart, a failover or a lost slot ends the archive with an error.
 * `pg_basebackup` would need a replication login, and cannot stream tablespaces or the files outside the data directory.
 */
import { fileItem, packTar, type TarItem } from '../../../../protocol/archives/pack-tar.ts';
import type { TarHeader } from '../../../../protocol/archives/tar-entry.ts';
import { unpackTar } from '../../../../protocol/archives/unpack-tar.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Bytes } from '../../../foundation/mesh/byte-streams.ts';
import { isInBase, segmentsPatternOf, startOfLabel } from './core/base-files.ts';
import { type LogPoint, segmentFileOf } from './core/positions.ts';
import { LOG_WRITE_BYTES_MAX } from './frames.ts';
import type { LogSession } from './log-session.ts';

const PAGE_BYTES = 8_192;

export interface BaseSource {
  readonly session: LogSession;
  /** The data directory in the volume: empty, or with a slash at its end. */
  readonly folder: string;
  /** Streams the volume as a tar archive, without the files that match a pattern. */
  readonly archive: (skipped: string) => Bytes;
  /** Is called when the base is complete. It calls `readPosition` at the instant of the backup. */
  readonly atInstant: (readPosition: () => Promise<LogPoint>) => Promise<LogPoint>;
}

type Owner = Pick<TarHeader, 'uid' | 'gid' | 'mode' | 'mtime'>;

/** Streams the backup. @throws ShoalError before the end of the archive, unless it is complete */
export const onlineBase = (source: BaseSource): Bytes => packTar(itemsOf(source));

async function* itemsOf({ session, folder, archive, atInstant }: BaseSource): AsyncGenerator<TarItem> {
  const { segmentBytes } = await session.facts();
  await session.startBase();
  const owner = yield* baseItems(archive(segmentsPatternOf(folder)), folder);
  const label = await session.stopBase();
  const startLsn = startOfLabel(label);
  if (startLsn === undefined) throw new ShoalError('conflict', msg('wal.bad-response'));
  const end = await atInstant(() => session.flushed());
  yield fileItem({ ...owner, name: `./${folder}backup_label` }, label);
  for (let lsn = startLsn - (startLsn % segmentBytes); lsn < end.lsn; lsn += segmentBytes) {
    const file = segmentFileOf({ timeline: end.timeline, lsn }, segmentBytes);
    const sizeBytes = Math.min(segmentBytes, end.lsn - lsn);
    // PostgreSQL reads whole pages. It takes the end of a short segment for the end of the log, and extends it.
    const size = Math.ceil(sizeBytes / PAGE_BYTES) * PAGE_BYTES;
    yield {
      header: { ...owner, name: `./${folder}pg_wal/${file}`, size },
      body: logOf(session, file, sizeBytes, size),
    };
  }
  // The server ends the session before it gives up a slot, so none of those segments had been reused.
  await session.flushed();
}

/** Yields the files of the base, and returns the owner and mode that the server's files have. */
async function* baseItems(archive: Bytes, folder: string): AsyncGenerator<TarItem, Owner> {
  let owner: Owner | undefined;
  for await (const { header, body } of unpackTar(archive)) {
    const { type, uid, gid, mode, mtime } = header;
    const path = header.name.replace(/^\.\//, '');
    if (type === 'unknown') throw new ShoalError('conflict', msg('archives.corrupt'));
    if (path === `${folder}PG_VERSION`) owner = { uid, gid, mode, mtime };
    if (isInBase(path, folder)) yield { header: { ...header, type }, body };
  }
  if (owner === undefined) throw new ShoalError('conflict', msg('wal.base-layout'));
  return owner;
}

/** Yields the first `sizeBytes` of a segment, and zeros up to `paddedBytes`. */
async function* logOf(session: LogSession, file: string, sizeBytes: number, paddedBytes: number): Bytes {
  for (let offset = 0; offset < sizeBytes; offset += LOG_WRITE_BYTES_MAX) {
    const wantedBytes = Math.min(LOG_WRITE_BYTES_MAX, sizeBytes - offset);
    const bytes = await session.read(file, offset, wantedBytes);
    if (bytes.length !== wantedBytes) throw new ShoalError('conflict', msg('wal.base-log-lost'));
    yield bytes;
  }
  yield Buffer.alloc(paddedBytes - sizeBytes);
}
