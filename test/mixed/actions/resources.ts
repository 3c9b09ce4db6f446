import { routeOf } from '../../../protocol/resources/client.ts';
import type { AnyValues } from '../../../protocol/resources/fields.ts';
import { defaultsOf, unmetCondition } from '../../../protocol/resources/fields.ts';
import { notationOf } from '../../../protocol/resources/notation.ts';
import type { ResourceId, ResourceKind } from '../../../protocol/resources/resource.ts';
import { resourceKinds } from '../../../protocol/schemas/resource-kinds.ts';
import type { Dice } from '../dice.ts';
import { SECRET_MARK } from '../test-app.ts';
import { teams } from '../users.ts';
import { type Action, flags, intentOf, type Turn } from './action.ts';

/** The kinds whose examples would break what other invariants expect, such as the domain of the routes or the users' sessions. */
const DISTURBING = `ingress sign-in-policy machine-pool reboot-window backup-target image-bucket image-limits
  upstream`.split(/\s+/);

/** The declared resources that users change. A new kind needs no action of its own. */
export const generatedKinds = resourceKinds.filter(({ name }) => !DISTURBING.includes(name));

const commandOf = ({ name, collection }: ResourceKind, verb: string, id: ResourceId): string =>
  collection ? `${collection.command} ${verb} ${id.name}${flags({ team: id.team })}` : `setting ${verb} ${name}`;

function requestOf(kind: ResourceKind, { name, team }: ResourceId, body?: object) {
  return { params: { name, setting: kind.name }, query: { team }, body } as never;
}

/** Chooses values from the examples of the fields. Some are omitted or removed, so that requests also change a part of an item. */
function valuesOf({ fields }: ResourceKind, dice: Dice): AnyValues {
  const values: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(fields)) {
    const { type, choices = type === 'boolean' ? [true, false] : [field.example ?? field.default] } = notationOf(
      name,
      field,
    );
    const example = choices[dice.int(name, 0, choices.length - 1)];
    if (unmetCondition(field, { ...defaultsOf(fields), ...values }) !== undefined || example === undefined) continue;
    if (dice.chance(`sets ${name}`, field.isRequired ? 0.9 : 0.5))
      values[name] = field.isSecret ? `${example}${String(example).includes('://') ? '/' : ''}${SECRET_MARK}` : example;
    else if (dice.chance(`removes ${name}`, 0.2)) values[name] = null;
  }
  return values;
}

function chooseItem(turn: Turn) {
  const kind = turn.dice.among('kind', generatedKinds, ({ name }) => name);
  const { collection } = kind ?? {};
  const hasTeam = collection?.max.team && turn.layout.features.includes('teams') && turn.dice.chance('is of a team');
  const name = collection && (collection.name?.example ?? turn.dice.pick('name', ['one', 'one', 'two']));
  return kind && { kind, id: { name, team: hasTeam ? turn.dice.pick('team', teams) : undefined } };
}

/** Returns the intent to delete an item. */
export const removalOf = (kind: ResourceKind, id: ResourceId) =>
  intentOf(routeOf(kind, 'delete'), { command: commandOf(kind, 'rm', id), request: requestOf(kind, id) });

const settings = { features: ['resources'], routes: [] } as const;

/** Sets and removes any declared resource. */
export const resourceActions: Readonly<Record<string, Action>> = {
  'set-resource': {
    ...settings,
    weight: 5,
    isOpening: true,
    choose(turn) {
      const { kind, id = {} } = chooseItem(turn) ?? {};
      if (kind === undefined) return undefined;
      const body = valuesOf(kind, turn.dice);
      return intentOf(routeOf(kind, 'put'), {
        command: commandOf(kind, 'set', id),
        note: JSON.stringify(body),
        request: requestOf(kind, id, body),
        after: () => turn.run.journal.count('resource saved'),
      });
    },
  },
  'remove-resource': {
    ...settings,
    weight: 1,
    choose(turn) {
      const item = chooseItem(turn);
      return item && removalOf(item.kind, item.id);
    },
  },
};
