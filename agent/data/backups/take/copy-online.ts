import Type from 'typebox';
import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import type { Bytes } from '../../../foundation/mesh/byte-streams.ts';
import type { DataHost } from '../../../storage/volumes/data-host.ts';
import type { FrozenVolume, Witness } from '../../../storage/volumes/point-in-time.ts';
import { Server } from '../../databases/container-tasks.ts';
import type { BackupsDeps } from '../deps.ts';
import type { PutOptions } from '../places/place.ts';
import { LogSession } from '../wal/log-session.ts';
import { type BaseSource, onlineBase } from '../wal/online-base.ts';
import { inEachPlace } from './backup-run.ts';
import { tee } from './tee.ts';

/** A PostgreSQL server that can be backed up online, and its data directory in its volume. */
export const OnlineServer = Type.Object({ server: Server, folder: Type.String({ maxLength: 4_096 }) });
export type OnlineServer = Type.Static<typeof OnlineServer>;

interface OnlineCopy {
  readonly online: OnlineServer;
  readonly host: DataHost;
  readonly volume: FrozenVolume;
  readonly witness: Witness;
  readonly places: readonly string[];
}

/**
 * Stores the online backup of a server in all places at once, so that they have the same instant. That instant is within the pause of
 * the other volumes of its stack, or else the result has `isSeparate`. @throws ShoalError if no place has all of it
 */
export async function copyOnline(deps: BackupsDeps, copy: OnlineCopy, options: PutOptions) {
  const { clock } = deps;
  const { online, host, volume, witness, places } = copy;
  const ended = new AbortController();
  const signal = AbortSignal.any([options.signal, ended.signal]);
  using cleanup = new DisposableStack();
  cleanup.defer(() => ended.abort());
  // It must not hold a slot while it waits for other hosts: two backups could each hold what the other needs.
  const slot = cleanup.use(new DisposableStack());
  slot.use(await deps.volumeTasks.takeSlot(volume.stack, signal));
  const instant = { takenAt: '', copiedAt: '', isSeparate: false };
  const source: BaseSource = {
    session: cleanup.use(new LogSession(deps, online.server, signal)),
    folder: online.folder,
    archive: (skipped) => host.volumeFiles.archive(volume.dockerName, signal, skipped),
    async atInstant(readPosition) {
      slot.dispose();
      instant.isSeparate = !(await witness.awaitPause(signal));
      instant.takenAt = timestamp({ nowMs: clock.nowMs() });
      const position = await readPosition().finally(() => witness[Symbol.dispose]());
      instant.copiedAt = timestamp({ nowMs: clock.nowMs() });
      return position;
    },
  };

  let cutShort: ShoalError | undefined;
  async function* archive(): Bytes {
    try {
      yield* onlineBase(source);
    } catch (cause) {
      const code = cause instanceof ShoalError ? cause.code : 'internal';
      cutShort = new ShoalError(code, msg('wal.base-cut-short', { reason: messageOfError(cause) }), { cause });
      throw cutShort;
    }
  }
  const puts = tee(archive(), places, (place, tar) => deps.places.get(place).put({ tar, volume }, options));
  const stored = await inEachPlace(deps, { places, stack: options.backupStack, signal }, puts).catch((error: unknown) =>
    Promise.reject(cutShort ?? error),
  );
  return { ...stored, ...instant };
}
