import type { Static, TSchema } from 'typebox';
import { HISTORY_PREFIX } from '../../mesh/core/records/keys.ts';
import type { FinalState, Retention, RetentionRule } from '../../mesh/core/records/retention.ts';
import type { Topic } from './topics.ts';

declare const valueAtKey: unique symbol;
declare const valuesUnderPrefix: unique symbol;

/** A catalog key whose record has a value of type `T`. Only a record kind can make one, so reads need no cast. */
export type RecordKey<T> = string & { readonly [valueAtKey]: T };

/** A key prefix whose records all have values of type `T`. */
export type KeyPrefix<T> = string & { readonly [valuesUnderPrefix]: T };

/** What is known about an unreadable record. */
interface StandInFacts {
  /** The last segment of its key. */
  readonly id: string;
  /** Checks whether a host has written any record. A worker never has, because members write for it. */
  hasWritten(hostId: string): boolean;
}

/** What the catalog needs to know about any record kind. */
export interface AnyRecordKind {
  /** The start of every key of this kind, such as `apps` or `settings/smtp`. */
  readonly name: string;
  readonly schema: TSchema;
  /** Topics that are announced when a record of this kind changes. */
  readonly topics: readonly Topic[];
  readonly retention?: Retention;
  readonly finalState?: FinalState | undefined;
  /** True if a restore of the mesh leaves these records out: membership, one-time secrets and work in progress. */
  readonly isDroppedByRestore?: boolean;
  /** True if the path of each key starts with a stack. The catalog stores the stack's ID in its place. */
  readonly isPerStack?: boolean;
  readonly standIn?: ((facts: StandInFacts) => unknown) | undefined;
  owns(key: string): boolean;
  /** Checks that a value, which matches the schema, is stored under its own key. */
  belongsAt(key: string, value: unknown, sha256OfBase64: (base64: string) => string): boolean;
}

/** A kind of catalog record with values of type `T`, identified by the arguments `Id`. */
export interface RecordKind<T, Id extends readonly unknown[]> extends AnyRecordKind {
  key(...id: Id): RecordKey<T>;
  /** Returns the prefix of all records of this kind, or of those whose key continues with the given path segments. */
  prefix(...segments: readonly string[]): KeyPrefix<T>;
  owns(key: string): key is RecordKey<T>;
}

interface RecordKindOptions<S extends TSchema, Id extends readonly unknown[]> {
  readonly name: string;
  readonly schema: S;
  /** Builds the rest of the key, after `name/`. Omit it for a kind with a single record, whose key is `name`. */
  readonly path?: (...id: Id) => string;
  /** Returns the identity that a value states. A value stored under another key is unreadable. Omit it to skip that check. */
  readonly idOf?: (value: Static<S>, sha256OfBase64: (base64: string) => string) => Readonly<NoInfer<Id>>;
  readonly topics?: readonly Topic[];
  readonly retention?: Retention;
  /** Set it if a record can end, so that the other side of a partition cannot revive it. */
  readonly finalState?: FinalState<Static<S>>;
  readonly isDroppedByRestore?: boolean;
  readonly isPerStack?: boolean;
  /**
   * Returns what `get` and `list` give for an unreadable record, instead of throwing. It must allow no more than any real value would.
   * Set it only if the whole mesh would otherwise wait for one record. Writes are refused all the same.
   */
  readonly standIn?: (facts: StandInFacts) => Static<S>;
}

/** Declares a kind of catalog record. List the result in the `records` of its module. */
export function defineRecordKind<S extends TSchema, Id extends readonly unknown[] = []>(
  options: RecordKindOptions<S, Id>,
): RecordKind<Static<S>, Id> {
  const { name, schema, path, idOf, topics = [], retention, isDroppedByRestore = false, isPerStack = false } = options;
  const key = (...id: Id) => (path === undefined ? name : `${name}/${path(...id)}`) as RecordKey<Static<S>>;
  const start = `${name}/`;
  return {
    name,
    schema,
    topics,
    isDroppedByRestore,
    isPerStack,
    ...(retention === undefined ? {} : { retention }),
    finalState: options.finalState as FinalState | undefined,
    standIn: options.standIn,
    key,
    prefix: (...segments) => `${[name, ...segments].join('/')}/` as KeyPrefix<Static<S>>,
    owns: (text): text is RecordKey<Static<S>> => (path === undefined ? text === name : text.startsWith(start)),
    belongsAt: (text, value, hash) => idOf === undefined || key(...(idOf(value as Static<S>, hash) as Id)) === text,
  };
}

/** Returns the prefix of the versions that lost a conflict over one key, or over any key with a prefix. */
export const historyOf = <T>(of: RecordKey<T> | KeyPrefix<T>): KeyPrefix<T> =>
  `${HISTORY_PREFIX}${of}${of.endsWith('/') ? '' : '/'}` as KeyPrefix<T>;

/** Sorts record kinds so that the first one that owns a key is the most specific one. */
export const mostSpecificFirst = (kinds: readonly AnyRecordKind[]): readonly AnyRecordKind[] =>
  kinds.toSorted((a, b) => b.name.length - a.name.length);

/** Returns the retention rules of these record kinds in the form that the mesh applies. */
export const retentionRulesOf = (kinds: readonly AnyRecordKind[]): readonly RetentionRule[] =>
  mostSpecificFirst(kinds).flatMap(({ name, retention, finalState }) =>
    (retention ?? finalState) === undefined ? [] : { prefix: `${name}/`, ...retention, finalState },
  );
