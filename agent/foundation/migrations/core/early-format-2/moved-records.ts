import type { Entry, Records, SpanningStep } from '../step.ts';

interface UsedName {
  readonly name?: string;
  readonly team?: string;
  readonly stackId?: string;
  readonly usedAt?: string;
}

const find = (records: Records, key: string): object | undefined =>
  records.list(key).find((entry) => entry.key === key)?.value;

/** The last name of a deleted stack had its ID, if it had been renamed. Its backups and events are kept under that ID. */
export const deletedStacks: SpanningStep = {
  prefixes: ['usednames/stack/'],
  isDue: ({ value }) => 'stackId' in value,
  stewardKeyOf: () => 'teams/',
  changesOf({ key, value }, records) {
    const { stackId, ...used }: UsedName = value;
    const idKey = `usednames/stack-id/${stackId}`;
    if (find(records, idKey) !== undefined) return [{ key, value: used }];
    const team = used.team === undefined ? undefined : find(records, `teams/${used.team}`);
    const owner = team && { team: used.team, teamCreatedAt: Reflect.get(team, 'createdAt') };
    const deleted = { kind: 'stack-id', name: stackId, lastName: used.name, ...owner, usedAt: used.usedAt };
    return [
      { key: idKey, value: deleted },
      { key, value: used },
    ];
  },
};

/** Returns the key that the record of a host's return to a restored mesh had. */
export const formerRejoinKey = (hostId: string): string => `adoptions/${hostId}`;

const isAdoption = ({ value }: Entry): boolean => 'adopted' in value;

/** The kind `rejoins` was called `adoptions`, and its field `matched` was called `adopted`. */
export const rejoins: SpanningStep = {
  prefixes: [formerRejoinKey('')],
  isDue: isAdoption,
  stewardKeyOf: () => 'settings/restore',
  changesOf({ key, value }, records) {
    const { adopted, ...rest }: { readonly adopted?: number } = value;
    const newKey = key.replace(formerRejoinKey(''), 'rejoins/');
    const removal = { key, value: undefined };
    return find(records, newKey) ? [removal] : [{ key: newKey, value: { ...rest, matched: adopted } }, removal];
  },
};
