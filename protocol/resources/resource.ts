import Type, { type Static, type TObject, type TProperties, type TSchema, type TUnsafe } from 'typebox';
import type { Detail } from '../messages/message.ts';
import { Name, Timestamp } from '../schemas/foundation/common.ts';
import { command, NULLABLE_UPDATE, orNull, requestBody } from '../schemas/foundation/request.ts';
import { type AnyValues, type Change, describedSchema, type Fields, propertiesOf, type Values } from './fields.ts';

/** A value that is computed for display. */
export interface Column<Row = AnyValues> {
  readonly label: string;
  value(row: Row): string | number | readonly string[] | Detail | undefined;
  readonly isBytes?: true;
  /** Marks the value as a state, and gives the tone and the label of each. */
  readonly states?: Readonly<Record<string, readonly ['ok' | 'busy' | 'warn' | 'bad' | 'idle', string]>>;
}

/** A list in the status of an item, which `show` and the console print below it. */
interface Table<Row = AnyValues> {
  readonly label: string;
  readonly columns: readonly Column<Row>[];
}

/** Something that can be done with an item without changing it, such as a test. It needs the permission to change the item. */
export interface Action {
  /** The text of the button. */
  readonly label: string;
  /** What it does, as a sentence. */
  readonly help: string;
  /** What the CLI says after a success. */
  readonly done: string;
  readonly fields?: Fields;
}

/** Identifies an item. A setting has no name, and an item of the mesh admins has no team. */
export type ResourceId = { readonly name?: string | undefined; readonly team?: string | undefined };

/** What is declared in the same way for every kind. */
interface Basics {
  /** The singular, as in the middle of a sentence. Keep it on the first line of the declaration, where the generator reads it. */
  readonly noun: string;
  /** What it is for, in full sentences. */
  readonly purpose: string;
  /** What is lost or stops when an item is deleted, in full sentences. */
  readonly deletion: string;
  /** Lets every user read it. By default, members of teams see only the items of their teams. */
  readonly isPublic?: true;
  /** Command lines for the help of `set`. */
  readonly examples?: readonly string[];
}

/** What only a kind with named items has. Without it, the kind is a setting of the mesh. */
export interface Collection {
  /** The CLI command above `ls`, `show`, `set` and `rm`, such as `mesh log-forward`. */
  readonly command: string;
  /** The most items of the mesh admins. With `team`, each team's admins can have that many of their own. */
  readonly max: { readonly mesh: number; readonly team?: number };
  /** Default: a name of up to 63 lowercase letters, digits and dashes. */
  readonly name?: { readonly schema: TSchema; readonly label: string; readonly example: string };
  /** Boolean options of a deletion. */
  readonly deleteOptions?: Fields;
}

type Of<P extends TProperties> = keyof P extends never ? Record<never, never> : Static<TObject<P>>;
type Checked<T> = T extends ResourceTypes ? T : never;
type Stamps = { readonly createdAt: string; readonly updatedAt: string; readonly updatedBy: string };
type Sealed = { readonly encrypted?: Readonly<Record<string, string>> };
type Only<F extends Fields, IsSecret> = { [K in keyof F as F[K]['isSecret'] extends IsSecret ? K : never]: F[K] };
type IdOf<C> = C extends Collection ? { readonly name: string; readonly team?: string } : Record<never, never>;
type Content<F extends Fields, D extends TProperties, C> = IdOf<C> & Values<Only<F, false>> & Of<D>;
type Summary<F extends Fields, D extends TProperties, C> = Content<F, D, C> & Stamps & { readonly secrets: string[] };
type Item<F extends Fields, D extends TProperties, C, S extends TProperties> = Summary<F, D, C> & Of<S>;

/** The static types of a kind. Those of any kind are the loosest. */
export interface ResourceTypes {
  readonly name: string;
  /** All fields, with the secrets in clear text. */
  readonly values: AnyValues;
  readonly secrets: AnyValues;
  readonly derived: AnyValues;
  readonly change: AnyValues;
  /** An item as the catalog stores it. */
  readonly record: AnyValues & ResourceId & Stamps & Sealed & { readonly teamCreatedAt?: string };
  /** An item without its status. `secrets` names the secrets that are set. */
  readonly summary: AnyValues & ResourceId & Stamps & { readonly secrets: readonly string[] };
  /** An item as the API returns it. */
  readonly item: ResourceTypes['summary'];
  readonly actions: Readonly<Record<string, AnyValues>>;
}

interface Declaration<F extends Fields, D extends TProperties, C, S extends TProperties, A> extends Basics {
  readonly collection?: C;
  readonly fields: F;
  /** Returns values that follow from others, such as a port from a protocol. A value that the user gives wins. */
  infer?(given: Partial<Values<NoInfer<F>>>): Partial<Values<NoInfer<F>>>;
  /** Returns what a change destroys, as a sentence that `set` and `shoal apply` ask the user to confirm. */
  lossOf?(before: Summary<NoInfer<F>, NoInfer<D>, NoInfer<C>>, change: Change<NoInfer<F>>): string | undefined;
  /** What the module adds when an item is saved. It is stored and returned, but not exported. */
  readonly derived?: D;
  /** What the module adds when an item is read. */
  readonly status?: S;
  readonly computed?: Readonly<Record<string, Column<NoInfer<Item<F, D, C, S>>>>>;
  /** The fields and computed values that a list shows after the name. */
  readonly columns?: readonly string[];
  readonly tables?: {
    readonly [K in keyof NoInfer<S>]?: Static<S[K]> extends readonly (infer Row)[] ? Table<Row> : never;
  };
  readonly actions?: A;
}

/** A kind of thing that users configure. Its records, commands, routes, CLI commands and screens all follow from it. */
export interface ResourceKind<T extends ResourceTypes = ResourceTypes> extends Basics {
  readonly name: T['name'];
  readonly collection?: Collection;
  readonly fields: Fields;
  infer?(given: AnyValues): AnyValues;
  lossOf?(before: AnyValues, change: AnyValues): string | undefined;
  readonly derived?: TProperties;
  readonly computed?: Readonly<Record<string, Column>>;
  readonly columns?: readonly string[];
  readonly tables?: Readonly<Record<string, Table>>;
  readonly actions?: Readonly<Record<string, Action>>;
  readonly record: TUnsafe<T['record']>;
  readonly item: TUnsafe<T['item']>;
  readonly change: TUnsafe<T['change']>;
  /** It is never set, and only carries the types. */
  readonly types?: T;
}

/** Returns one of the static types of a kind, such as `TypeOf<typeof logForwards, 'record'>`. */
export type TypeOf<K extends ResourceKind, Part extends keyof ResourceTypes> = NonNullable<K['types']>[Part];

type CommandSchema<Kind extends string, Rest> = TUnsafe<{ readonly kind: Kind } & Rest> & {
  readonly properties: { readonly kind: { readonly const: Kind } };
};

type Declared<N extends string, F extends Fields, D extends TProperties, C, S extends TProperties, A> = ResourceKind<
  Checked<{
    name: N;
    values: Values<F>;
    secrets: Values<Only<F, true>>;
    derived: Of<D>;
    change: Change<F>;
    record: Content<F, D, C> & Stamps & Sealed & { readonly teamCreatedAt?: string };
    summary: Summary<F, D, C>;
    item: Item<F, D, C, S>;
    actions: { [K in keyof A]: A[K] extends { fields: infer Own extends Fields } ? Values<Own> : Record<never, never> };
  }>
> & {
  readonly commands: readonly [
    CommandSchema<`${N}.put`, Content<F, D, C> & Sealed & { readonly basedOn?: string }>,
    CommandSchema<`${N}.delete`, IdOf<C>>,
  ];
};

/** Returns the plural of a noun or of a kind's name. */
export const pluralOf = (noun: string): string => `${noun.replace(/([^aeiou])y$/, '$1ie')}s`;

/** Turns `log-forward` into `LogForward`. */
export const pascalCase = (name: string): string => name.replace(/(?:^|-)(.)/g, (_, first) => first.toUpperCase());

/** Returns the schemas of the name and the team of an item, if its kind has them. */
export const idProperties = ({ collection }: Pick<ResourceKind, 'collection'>): TProperties => ({
  ...(collection && { name: collection.name?.schema ?? Name }),
  ...(collection?.max.team && {
    team: Type.Optional(Type.String({ ...Name, description: 'The team that owns it. Default: the mesh admins.' })),
  }),
});

/** Room for the largest secret that a field accepts, after JSON escapes and base64. */
const Ciphertext = Type.String({ minLength: 1, maxLength: 256 * 1024 });
const stamps = { createdAt: Timestamp, updatedAt: Timestamp, updatedBy: Type.String({ maxLength: 256 }) };

/** Declares a kind of resource. Export the result from `protocol/schemas`, and run `npm run generate`. */
export function resource<
  const N extends string,
  F extends Fields,
  D extends TProperties = Record<never, never>,
  C extends Collection | undefined = undefined,
  S extends TProperties = Record<never, never>,
  A extends Readonly<Record<string, Action>> = Record<never, never>,
>(name: N, declaration: Declaration<F, D, C, S, A>): Declared<N, F, D, C, S, A> {
  const { fields, derived, status, collection } = declaration;
  const entries = Object.entries(fields);
  const id = idProperties(collection === undefined ? {} : { collection });
  const plain = Object.fromEntries(entries.filter(([, { isSecret }]) => !isSecret));
  const content = { ...id, ...propertiesOf(plain), ...derived };
  const ciphertexts = entries.flatMap(([key, { isSecret }]) => (isSecret ? [[key, Type.Optional(Ciphertext)]] : []));
  const encrypted = Type.Optional(Type.Object(Object.fromEntries(ciphertexts), { additionalProperties: false }));
  const secrets = Type.Array(Type.String(), { description: 'The names of the secrets that are set.' });
  const changes = entries.map(([key, each]) => [key, Type.Optional(orNull(Type.Unsafe(describedSchema(each))))]);
  const kind = {
    ...declaration,
    name,
    record: Type.Object({ ...content, ...stamps, encrypted, teamCreatedAt: Type.Optional(Timestamp) }),
    item: Type.Object({ ...content, ...stamps, secrets, ...status }, { $id: pascalCase(name) }),
    change: requestBody(`${pascalCase(name)}Change`, Object.fromEntries(changes), NULLABLE_UPDATE),
    commands: [
      command(`${name}.put`, { ...content, encrypted, basedOn: Type.Optional(Timestamp) }),
      command(`${name}.delete`, id),
    ],
  };
  // The schemas are built in loops, so the compiler cannot derive their types.
  return kind as unknown as Declared<N, F, D, C, S, A>;
}

/** Checks whether a kind is a setting that always exists, because it needs no field. Deleting it restores its defaults. */
export const hasDefaults = ({ collection, fields }: ResourceKind): boolean =>
  collection === undefined && Object.values(fields).every(({ isRequired, when }) => !isRequired || when !== undefined);

/** Returns `NAME`, or `TEAM/NAME` for a team's item. Names are unique only within a team. */
export const pathOf = ({ name = '', team }: ResourceId): string => (team === undefined ? name : `${team}/${name}`);
