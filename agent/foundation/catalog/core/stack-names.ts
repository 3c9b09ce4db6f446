import type { TSchema } from 'typebox';
import { compareText } from '../../lib/core/order.ts';
import { parseHistoryKey } from '../../mesh/core/records/keys.ts';
import { migrateValue } from '../../migrations/core/migrate.ts';
import { firstFreeName } from './deleted-stacks.ts';
import { type AnyRecordKind, mostSpecificFirst } from './record-kind.ts';
import { mapStackFields } from './stack-fields.ts';
import { firstNameOf, freeStackId, STACK_PREFIX } from './stack-id.ts';

/**
 * Translates between the IDs of stacks, under which their records are stored and replicated, and the names that all other modules
 * use. An instance never changes. See docs/decisions/0025-stack-ids.md.
 */
export class StackNames {
  readonly #kinds: readonly AnyRecordKind[];
  /** Matches what comes before the stack in a key, and the stack. */
  readonly #stackInKey: RegExp;
  /** These two have only the stacks whose name differs from their ID. */
  readonly #nameById = new Map<string, string>();
  readonly #idByName = new Map<string, string>();

  /** @param stacks the name of each stack, by ID. See `withDeletedStacks` */
  constructor(kinds: readonly AnyRecordKind[], stacks: ReadonlyMap<string, string> = new Map()) {
    this.#kinds = mostSpecificFirst(kinds);
    const perStack = kinds.flatMap(({ name, isPerStack }) => (isPerStack ? name : []));
    this.#stackInKey = new RegExp(`^((?:history/)?(?:deleted/)?(?:${perStack.join('|')})/)([^/]+)`);
    const isTaken = (name: string) => stacks.get(name) === name || this.#idByName.has(name);
    for (const [id, wanted] of [...stacks].filter(([id, name]) => id !== name).sort(([a], [b]) => compareText(a, b))) {
      // The two sides of a partition can give one name to different stacks. Each must stay reachable.
      const name = firstFreeName(id, wanted, isTaken);
      this.#nameById.set(id, name);
      this.#idByName.set(name, id);
    }
  }

  /** True while every stack has its ID as its name. */
  get isEmpty(): boolean {
    return this.#nameById.size === 0;
  }

  idOf(name: string): string {
    return this.#idByName.get(name) ?? freeStackId(name, this.#nameById);
  }

  nameOf(id: string): string {
    return this.#nameById.get(id) ?? firstNameOf(id);
  }

  /** Returns the IDs that this and another instance translate differently. */
  differencesTo(other: StackNames): string[] {
    const ids = new Set([...this.#nameById.keys(), ...other.#nameById.keys()]);
    return [...ids].filter((id) => this.#nameById.get(id) !== other.#nameById.get(id));
  }

  /** Returns the stored form of a key or a key prefix. */
  keyById(key: string): string {
    return this.isEmpty ? key : key.replace(this.#stackInKey, (_, start, name) => start + this.idOf(name));
  }

  /** Reverses `keyById`. Returns undefined if the record's stack does not exist, and its name now leads to another ID. */
  keyByName(storedKey: string): string | undefined {
    const [match, start = '', id = ''] = this.#stackInKey.exec(storedKey) ?? [];
    if (match === undefined) return storedKey;
    const name = this.nameOf(id);
    return this.idOf(name) === id ? start + name + storedKey.slice(match.length) : undefined;
  }

  /** Returns the stack in a key, if its kind has one. */
  stackIn(key: string): string | undefined {
    return this.#stackInKey.exec(key)?.[2];
  }

  /** Returns the stored form of a value. */
  byId<T>(schema: TSchema | undefined, value: T): T {
    return this.isEmpty || schema === undefined ? value : mapStackFields(schema, value, (name) => this.idOf(name));
  }

  /** Reverses `byId`. */
  byName<T>(schema: TSchema | undefined, value: T): T {
    return schema === undefined ? value : mapStackFields(schema, value, (id) => this.nameOf(id));
  }

  /** Returns the value of a raw record as modules see it, in the newest format that it reaches alone. It is not validated. */
  valueOf({ key, value: json }: { readonly key: string; readonly value: string }): object {
    const parsed = migrateValue(key, JSON.parse(json));
    // Even if no stack is renamed now, a value can have the suffixed ID of one that was removed, and a lost version a former name.
    if (this.isEmpty && parseHistoryKey(key) === undefined && !/\.\d+"/.test(json)) return parsed;
    const value: { readonly id?: string } = this.byName(this.schemaOf(key), parsed);
    const { id = '' } = value;
    return (parseHistoryKey(key)?.of ?? key) === STACK_PREFIX + id ? { ...value, name: this.nameOf(id) } : value;
  }

  /** Returns the schema of the values at a key, in either form. */
  schemaOf(key: string): TSchema | undefined {
    const original = parseHistoryKey(key)?.of ?? key;
    return this.#kinds.find((kind) => kind.owns(original))?.schema;
  }
}
