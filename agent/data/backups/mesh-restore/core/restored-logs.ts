import { msg } from '../../../../../protocol/messages/message.ts';
import type { Message } from '../../../../../protocol/messages/template.ts';
import type { ActiveCopy } from '../../../../../protocol/schemas/storage/volume.ts';
import { firstNameOf } from '../../../../foundation/catalog/core/stack-id.ts';
import { databaseRecords } from '../../../../storage/volumes/records.ts';
import { stackRecords } from '../../../../workloads/apps/records.ts';
import { chooseReplay, pieceKeyOf, piecesAfter, walArchiveWrite } from '../../wal/core/chains.ts';
import { archivesInTarget } from '../../wal/core/offsite-log.ts';
import { walArchiveRecords } from '../../wal/records.ts';
import type { RestoreInput } from './restore-input.ts';
import { valuesOf } from './restored-records.ts';

/** Returns the records of the log archives in a target, and lets each database's placeholder replay its log as far as that reaches. */
export function restoredLogs(input: RestoreInput, placeholders: readonly ActiveCopy[]) {
  const { records, snapshots = [], target, meshes, stacks, isLatest } = input;
  const { archives, pieces } = archivesInTarget(
    snapshots,
    target.name,
    meshes[0].meshId,
    valuesOf(records, walArchiveRecords),
  );
  const replayed = new Map<ActiveCopy, ActiveCopy>();
  const notes: Message[] = [];
  for (const archive of isLatest ? archives : []) {
    const { stack, database: name, chains } = archive;
    const volume = valuesOf(records, databaseRecords).find(
      (each) => each.stack === stack && each.name === name,
    )?.volume;
    const copy = placeholders.find((each) => each.stack === stack && each.volume === volume);
    const source = copy?.awaited?.source;
    const backups = stacks.filter((each) => each.stack === stack && each.id === source?.backup);
    const baseMs = Date.parse((backups[0] ?? meshes[0]).takenAt);
    // After an outage of the target, newer log may have arrived before older log.
    const unbroken = chains.flatMap((chain) => {
      const end = piecesAfter(pieces, chain.id, baseMs).at(-1)?.to;
      return end && chain.volume === volume ? { ...chain, end } : [];
    });
    const { replay } = chooseReplay({ ...archive, chains: unbroken }, backups, 'latest') ?? {};
    const stackName = valuesOf(records, stackRecords).find(({ id }) => id === stack)?.name ?? firstNameOf(stack);
    const database = `${stackName}/${name}`;
    if (copy && source && replay) {
      replayed.set(copy, { ...copy, awaited: { source: { ...source, data: { ...source.data, replay } } } });
      notes.push(msg('wal.replays', { database, at: replay.at }));
    }
    const last = chains.at(-1);
    if (last && last.id !== replay?.chain && last.end.completeMs > baseMs)
      notes.push(msg('wal.note-newer', { database, stack: stackName, name, at: 'latest' }));
  }
  return {
    notes,
    placeholders: placeholders.map((copy) => replayed.get(copy) ?? copy),
    writes: [...archives.map(walArchiveWrite), ...pieces.map((value) => ({ key: pieceKeyOf(value), value }))],
  };
}
