import { expect, it } from 'vitest';
import { recordKinds } from '../../../agent/daemon/modules.ts';

/** Fields with these names usually say that a record has ended. */
const SUSPECT =
  /^(state|phase|status|result|outcome)$|^(is|has)?(done|finished|ended|revoked|cancelled|delet|completed|closed|resolvedAt)/i;

/** The kinds that have such a field and no final state, with the reason. */
const exempt: Record<string, string> = {
  apps: 'Users edit an app and use its name again, so the later of a deletion and a deploy wins',
  'deleted/apps': 'It is written once',
  secrets: 'A deletion is undone if an app turns out to use the secret',
  volumecopies: 'The deletion of a volume can be undone. `changeCopies` has its own rules for merges',
  machinepools: 'Users edit a pool and use its name again',
  drills: 'It lists the results of operations that have ended',
  updatestates: 'It says when the last update has ended, and never ends itself',
  deliveries: 'It is the current state of a channel, and never ends',
  floatingfailures: 'It is deleted when the failure ends, and the same failure may begin again',
  hiddenblobs: 'A blob can be stored again after its deletion',
  idempotency: 'It is a stored response',
  'idempotency/once': 'It is a stored response',
};

interface Schema {
  readonly properties?: object;
  readonly anyOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
}

const fieldsOf = ({ properties = {}, anyOf = [], allOf = [] }: Schema): string[] => [
  ...Object.keys(properties),
  ...[...anyOf, ...allOf].flatMap(fieldsOf),
];

it('every record kind that can end declares its `finalState`, or says here why it has none', () => {
  const suspects = recordKinds.filter(
    ({ schema, finalState }) => finalState === undefined && fieldsOf(schema).some((field) => SUSPECT.test(field)),
  );
  expect(suspects.map(({ name }) => name).sort()).toEqual(Object.keys(exempt).sort());
});

it('a kind with a single record has no `finalState`, because the rules of the catalog apply to prefixes', () => {
  expect(recordKinds.filter((kind) => kind.finalState !== undefined && kind.owns(kind.name))).toEqual([]);
});
