import Type, { type Static, type TSchema } from 'typebox';

/** What other fields must be: set (`true`), one of some values, or a text that matches a pattern. */
type Condition = Readonly<Record<string, true | readonly string[] | RegExp>>;

interface FieldOptions<T> {
  /** The name in forms, in `show` and in the help of the flag. */
  readonly label: string;
  /** Full sentences for the form, the flag and the API reference. */
  readonly help?: string;
  readonly isRequired?: true;
  /** It is stored, so a later release with another default changes nothing. */
  readonly default?: T;
  /** A valid value for placeholders, the API reference and the simulation. Choices and booleans need none. */
  readonly example?: T;
  /** The field applies only if these earlier fields match. Otherwise it is refused, and a stored value is removed. */
  readonly when?: Condition;
  /** The flag without its dashes. Default: the field's name without `is`, `has`, `can` and its unit. */
  readonly flag?: string;
  /** The label of each value of an enum. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Marks a field that few users need. A form folds it away under "More options", unless it is in use. */
  readonly isRare?: true;
  /** Marks a long text, such as a certificate. The CLI reads it from a file. */
  readonly isMultiline?: true;
  /** Marks a text that can contain a secret. An export and its plan treat it like the value of a variable. */
  readonly isPrivate?: true;
}

/** One thing that a user can set. Its schema and the unit at the end of its name decide its flag and its control. */
export interface Field<T = unknown, IsAlwaysSet extends boolean = boolean, IsSecret extends boolean = boolean>
  extends FieldOptions<T> {
  readonly schema: TSchema;
  readonly isAlwaysSet: IsAlwaysSet;
  readonly isSecret: IsSecret;
  /** The fields that decide who receives a secret. It must be given again when one of them changes. */
  readonly sentTo?: readonly string[];
}

export type Fields = Readonly<Record<string, Field>>;

/** The values of any fields, by name. */
export type AnyValues = Readonly<Record<string, unknown>>;

type ValueOf<F extends Field> = Exclude<F['example'], undefined>;

/** The values of some fields. */
export type Values<F extends Fields> = {
  readonly [K in keyof F as F[K]['isAlwaysSet'] extends true ? K : never]: ValueOf<F[K]>;
} & { readonly [K in keyof F as F[K]['isAlwaysSet'] extends true ? never : K]?: ValueOf<F[K]> };

/** A change of some fields. An omitted field keeps its value, and null removes it. */
export type Change<F extends Fields> = { readonly [K in keyof F]?: ValueOf<F[K]> | null };

type AlwaysSet<T> = ({ readonly isRequired: true } | { readonly default: T }) & { readonly when?: never };

/** Declares a field. It is optional unless it is required or has a default. */
export function field<S extends TSchema>(
  schema: S,
  options: FieldOptions<Static<S>> & AlwaysSet<Static<S>>,
): Field<Static<S>, true, false>;
export function field<S extends TSchema>(schema: S, options: FieldOptions<Static<S>>): Field<Static<S>, false, false>;
export function field(schema: TSchema, options: FieldOptions<unknown>): Field {
  const isAlwaysSet = options.when === undefined && (options.isRequired ?? options.default) !== undefined;
  return { ...options, schema, isAlwaysSet, isSecret: false };
}

/** Makes a field a secret, which is stored encrypted and never returned, exported or passed as an argument. See `Field.sentTo`. */
export const secret = <T, IsAlwaysSet extends boolean>(
  plain: Field<T, IsAlwaysSet, false>,
  { sentTo = [] }: Pick<Field, 'sentTo'> = {},
): Field<T, IsAlwaysSet, true> => ({ ...plain, isSecret: true, sentTo });

/** Returns the name of the field because of which another one does not apply, or undefined if it applies. */
export const unmetCondition = ({ when = {} }: Field, values: AnyValues): string | undefined =>
  Object.entries(when).find(([name, rule]) => {
    if (values[name] === undefined || values[name] === false) return true;
    const text = String(values[name]);
    return rule instanceof RegExp ? !rule.test(text) : rule !== true && !rule.includes(text);
  })?.[0];

/** Returns the defaults of the fields that apply when nothing is set. */
export function defaultsOf(fields: Fields): AnyValues {
  const values: Record<string, unknown> = {};
  for (const [name, each] of Object.entries(fields))
    if (each.default !== undefined && unmetCondition(each, values) === undefined) values[name] = each.default;
  return values;
}

/** Returns valid values for the fields that are always set or then required, or else for the first field. */
export function exampleOf(fields: Fields): AnyValues {
  const values: Record<string, unknown> = {};
  const needsNone = Object.values(fields).every(({ isRequired }) => !isRequired);
  for (const [index, [name, each]] of Object.entries(fields).entries()) {
    const isWanted = each.isRequired || each.isAlwaysSet || (needsNone && index === 0);
    if (isWanted && unmetCondition(each, values) === undefined) values[name] = each.example ?? each.default;
  }
  return values;
}

/** Returns the schema of a field, with its texts as the description. */
export function describedSchema({ schema, label, help, isSecret }: Field): TSchema {
  const sentences = [`${label}.`, help, isSecret && 'It is stored encrypted and never returned.'];
  return { ...schema, description: sentences.filter(Boolean).join(' ') };
}

/** Returns the schema properties of the values of some fields. */
export const propertiesOf = (fields: Fields): Type.TProperties =>
  Object.fromEntries(
    Object.entries(fields).map(([name, each]) => {
      const schema = Type.Unsafe(describedSchema(each));
      return [name, each.isAlwaysSet ? schema : Type.Optional(schema)];
    }),
  );
