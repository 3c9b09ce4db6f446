/**
 * Converts the copies of a stack's volumes, together with its databases:
 *
 * 1. Each copy gets its state. The copies of a database's volume get what they hold.
 * 2. A volume that a database has kept from before an import or an upgrade becomes an old copy of the database's own volume.
 * 3. The release 0.4.0 did not see the old copies, and may have started apps on new, empty ones. Those stay current, because they have
 *    the latest writes. The old data becomes a second history.
 *
 * Records arrive in any order. So none of these changes makes another copy current, even without the others. No Docker volume is touched.
 */

import { timeOfUlid, ulid } from '../../../../../protocol/ids.ts';
import { compareText } from '../../../lib/core/order.ts';
import type { Change, Entry, Records, SpanningStep } from '../step.ts';
import { type Copy, convertCopy, isOldCopy } from './copies.ts';
import { contentsOf, convertDatabase, isOldDatabase, type OldDatabase } from './databases.ts';

const ULID_TIME_LENGTH = 10;

interface Database {
  readonly volume?: string;
  readonly firstContents?: object;
}

interface Version {
  readonly app?: string;
  readonly spec?: { readonly volumes?: readonly { readonly name: string }[] };
}

/** A kept volume that becomes an old copy of the volume `of`. */
interface Kept {
  readonly volume: string;
  readonly of: string;
  readonly database: object;
}

const stackOf = (key: string): string => key.split('/')[1] ?? '';

export const stackVolumes: SpanningStep = {
  prefixes: ['volumecopies/', 'databases/'],
  isDue: ({ key, value }) => (key.startsWith('databases/') ? isOldDatabase(value) : isOldCopy(value)),
  stewardKeyOf: (key) => `volumes/${stackOf(key)}/`,
  changesOf: ({ key }, records) => convertStack(stackOf(key), records),
};

function convertStack(stack: string, records: Records): Change[] {
  const copies = records.list(`volumecopies/${stack}/`);
  const newCopies = copies.flatMap(({ value }) => (isOldCopy(value) ? [] : (value as Copy)));
  const stored = records.list(`databases/${stack}/`);
  const databases = stored.map(({ value }): Database => (isOldDatabase(value) ? convertDatabase(value) : value));
  const kept = stored.flatMap(({ value }) => (isOldDatabase(value) ? keptVolumesOf(value, records) : []));

  function changesOfCopy({ key, value }: Entry): Change[] {
    if (!isOldCopy(value)) return [];
    const removal = { key, value: undefined };
    // An earlier run has moved it, and its host has written the old record once more.
    if (newCopies.some(({ labelId }) => labelId === value.id)) return [removal];
    const database = databases.find(({ volume }) => volume === value.volume)?.firstContents;
    const copy = { ...convertCopy(value), ...(database && { database }) };
    const moved = asOldCopy(copy, kept) ?? asSecondHistory(copy, newCopies);
    if (moved === undefined) return [{ key, value: copy }];
    return [{ key: `volumecopies/${stack}/${moved.volume}/${moved.id}`, value: moved }, removal];
  }

  const isKept = ({ key }: Entry) => kept.some(({ volume }) => key === `volumes/${stack}/${volume}`);
  const keptRecords = records.list(`volumes/${stack}/`).filter(isKept);
  return [
    ...copies.flatMap(changesOfCopy),
    ...keptRecords.map(({ key }) => ({ key, value: undefined })),
    ...stored.flatMap(({ key, value }) => (isOldDatabase(value) ? { key, value: convertDatabase(value) } : [])),
  ];
}

/** A kept volume stays an ordinary one if something besides its database knows it by its name. */
function keptVolumesOf(database: OldDatabase, records: Records): Kept[] {
  const { stack, name } = database;
  const mounted = records
    .list(`versions/${stack}/`)
    .map(({ value }): Version => value)
    .flatMap(({ app, spec }) => (app === name ? [] : (spec?.volumes ?? [])));
  const isKnown = (volume: string) =>
    volume === database.volume || records.hasOwnBackup(stack, volume) || mounted.some((mount) => mount.name === volume);
  return database.keptVolumes
    .filter(({ volume }) => !isKnown(volume))
    .map((data) => ({ volume: data.volume, of: database.volume, database: contentsOf(database, data) }));
}

/** The fields that stay when a Docker volume gets another record. The others are about its place in the history of its volume. */
const PLACE = [
  'stack',
  'hostId',
  'hostName',
  'dockerName',
  'directory',
  'sizeBytes',
  'isAdopted',
  'isFromHost',
  'isMissing',
];

const placeOf = (copy: Copy) => ({
  ...Object.fromEntries(Object.entries(copy).filter(([field]) => PLACE.includes(field))),
  labelId: copy.id,
});

function asOldCopy(copy: Copy, kept: readonly Kept[]) {
  const owner = kept.find(({ volume }) => volume === copy.volume);
  if (owner === undefined || (copy.state !== 'active' && copy.state !== 'retired')) return undefined;
  const { id, expiresAt } = copy;
  const retired = { state: 'retired', generation: 1, ...(expiresAt && { expiresAt }) };
  return { ...placeOf(copy), volume: owner.of, id, database: owner.database, ...retired };
}

/** Of two copies with the same generation, the one with the earlier ID is current. So the first generation with a later ID always loses. */
function asSecondHistory(copy: Copy & { readonly database?: object }, newCopies: readonly Copy[]) {
  const hasData = ({ state, isDisposable }: Copy) => state === 'active' && isDisposable !== true;
  const [current] = newCopies
    .filter((other) => other.volume === copy.volume && hasData(other))
    .sort((a, b) => (b.generation ?? 0) - (a.generation ?? 0) || compareText(a.id, b.id));
  // An earlier one has been converted already, and keeps its rank.
  if (current === undefined || current.id < copy.id || !hasData(copy)) return undefined;
  if ((current.generation ?? 0) > (copy.generation ?? 0)) return undefined;
  const id = ulid(timeOfUlid(current.id) + 1, () => 0).slice(0, ULID_TIME_LENGTH) + copy.id.slice(ULID_TIME_LENGTH);
  const { volume, database } = copy;
  return { ...placeOf(copy), volume, id, ...(database && { database }), state: 'active', generation: 1 };
}
