/** A parsed record. Its value has not been validated. */
export interface Entry {
  readonly key: string;
  readonly value: object;
}

/** Stores a record or, without a value, deletes it. */
export interface Change {
  readonly key: string;
  readonly value: object | undefined;
}

/** A catalog, or the part of one that is in a backup. Its values have passed the record steps, and nothing else. */
export interface Records {
  /** Returns the records whose keys start with a prefix. */
  list(prefix: string): readonly Entry[];
  /** True for a volume that must stay one, because a backup has its data under its name. */
  hasOwnBackup(stack: string, volume: string): boolean;
}

/**
 * Converts the value of one record, and returns any value that it does not recognize unchanged.
 *
 * @param isHistory is true for a version that has lost a conflict, which no spanning step can rewrite
 */
type RecordStep = (value: object, isHistory: boolean) => object;

/** Converts records that need others for that, or that change their keys. */
export interface SpanningStep {
  /** The keys of the records that it converts start with one of these. */
  readonly prefixes: readonly string[];
  isDue(entry: Entry): boolean;
  /** Returns the key whose steward converts a record. */
  stewardKeyOf(key: string): string;
  /** Converts a record that is due, and those that belong with it. The result depends only on the records, and is no longer due. */
  changesOf(entry: Entry, records: Records): Change[];
}

/** The steps from one format to the next. */
export interface Migration {
  /** By the first segment of the key. */
  readonly recordSteps: Readonly<Record<string, RecordStep>>;
  readonly spanningSteps: readonly SpanningStep[];
  /** Converts the manifest of an off-site backup, or the description in a download. */
  readonly describeBackup: (description: object) => object;
}

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Converts the objects in a field that is a list. If none changes, it returns the same value. */
export function mapItems(value: object, field: string, convert: (item: object) => object): object {
  const items: unknown = Reflect.get(value, field);
  if (!Array.isArray(items)) return value;
  const converted = items.map((item) => (isObject(item) ? convert(item) : item));
  return converted.every((item, index) => item === items[index]) ? value : { ...value, [field]: converted };
}

/** Converts a field that is an object. If that does not change, it returns the same value. */
export function mapField(value: object, field: string, convert: (inner: object) => object): object {
  const inner: unknown = Reflect.get(value, field);
  const converted = isObject(inner) ? convert(inner) : inner;
  return converted === inner ? value : { ...value, [field]: converted };
}
