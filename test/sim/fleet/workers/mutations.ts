import type { Message } from '../../../../protocol/messages/message.ts';
import type { Dice } from '../../../mixed/dice.ts';

/** Is only in fields that no schema has, so it must never get past the gate. */
export const EXTRA_MARK = 'field-of-no-schema';

/** Has less than 8 KiB, and its template repeats a parameter three times at each level. */
export const messageBomb = Array.from({ length: 9 }).reduce<Message>(
  (volume) => ({ code: 'standbys.none', params: { volume } }),
  { code: 'standbys.none', params: { volume: Array(2_800).fill(0) } },
);

const nested = (depth: number): unknown => (depth === 0 ? [] : [nested(depth - 1)]);
const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;

/** What a lie can borrow from a member. */
interface Victim {
  readonly hostId: string;
  readonly name: string;
  readonly containerId: string;
}

type Mutation = (value: unknown, victim: Victim) => unknown;

const forAll: Record<string, Mutation> = {
  missing: () => undefined,
  null: () => null,
  'wrong type': (value) => (typeof value === 'string' ? 1 : 'text'),
  deep: () => nested(1_000),
};

const byType: Record<string, Record<string, Mutation>> = {
  string: {
    huge: () => 'x'.repeat(90_000),
    'line break': (value) => `${value}\n\u001b[2J`,
    empty: () => '',
    'lone surrogate': (value) => `\ud800${String(value).slice(1)}`,
    prototype: () => 'constructor',
    option: () => '--rsh=sh',
    'far future': () => '9999-12-31T23:59:59.999Z',
    "another host's ID": (_, { hostId }) => hostId,
    "another host's name": (_, { name }) => name,
    "another container's ID": (_, { containerId }) => containerId,
  },
  number: {
    zero: () => 0,
    negative: () => -1,
    fraction: () => 0.5,
    large: () => 8e15,
    'largest integer': () => Number.MAX_SAFE_INTEGER,
    huge: () => 1e308,
  },
  boolean: { opposite: (value) => !value },
  array: {
    empty: () => [],
    doubled: (value) => [value, value].flat(),
    long: (value) => Array(1_200).fill([value].flat()[0] ?? {}),
  },
  object: {
    'extra field': (value) => ({ ...Object(value), extra: EXTRA_MARK }),
    'extra prototype': (value) => ({ ...Object(value), ['__proto__']: { extra: EXTRA_MARK } }),
    'costly message': (value) => ({ ...Object(value), codedDetail: messageBomb, codedMessage: messageBomb }),
  },
};

type Path = readonly string[];

/** Lists a value and its fields. The first item stands for all of a list. The parameters of a message are free text. */
function pathsOf(value: unknown, path: Path = []): Path[] {
  if (!isObject(value) || path.at(-1) === 'params') return [path];
  const keys = Array.isArray(value) ? Object.keys(value).slice(0, 1) : Object.keys(value);
  return [path, ...keys.flatMap((key) => pathsOf(value[key], [...path, key]))];
}

function replaced(value: unknown, [key, ...rest]: Path, change: (value: unknown) => unknown): unknown {
  if (key === undefined || !isObject(value)) return change(value);
  const inner = replaced(value[key], rest, change);
  return Array.isArray(value) ? value.with(Number(key), inner) : { ...value, [key]: inner };
}

/** Changes one field of each value. It goes through all fields of a kind of message before it repeats one. */
export class Mutator {
  /** How often each field was changed, by `KIND PATH`. */
  readonly counts = new Map<string, number>();
  /** The latest changes, for the message of a failure. */
  readonly story: string[] = [];
  readonly #dice: Dice;
  readonly #victim: Victim;
  #turn = 0;

  constructor(dice: Dice, victim: Victim) {
    this.#dice = dice;
    this.#victim = victim;
  }

  chance(probability: number): boolean {
    return this.#dice.chance(String(this.#turn++), probability);
  }

  mutate(kind: string, value: unknown): unknown {
    const dice = this.#dice.of(this.#turn++);
    const nameOf = (path: Path) => `${kind} /${path.join('/')}`;
    const countOf = (path: Path) => this.counts.get(nameOf(path)) ?? 0;
    const paths = pathsOf(value);
    const least = Math.min(...paths.map(countOf));
    const due = paths.filter((each) => countOf(each) === least);
    const path = dice.pick('field', due);
    this.counts.set(nameOf(path), least + 1);
    return replaced(value, path, (old) => {
      const fitting = path.at(-1) === 'params' ? undefined : byType[Array.isArray(old) ? 'array' : typeof old];
      // Most values of a wrong type end at the gate. The others reach the code behind it.
      const [name, mutation] = dice.pick(
        'mutation',
        Object.entries(fitting && dice.chance('fits', 0.8) ? fitting : forAll),
      );
      this.story.push(`${nameOf(path)}: ${name}`);
      this.story.splice(0, this.story.length - 20);
      return mutation(old, this.#victim);
    });
  }
}
