import { posix } from 'node:path';
import { Errors } from 'typebox/value';
import { pointerKeys } from '../../../protocol/foundation/json-pointer.ts';
import { withoutUnit } from '../../../protocol/resources/notation.ts';
import { SUMMARY_PATH } from '../../../protocol/stacks/exported-files.ts';
import { usageError } from '../cli-error.ts';
import { type Kind, STORED, type TextRule, type Values } from './kind.ts';
import { keysAfter } from './kinds/index.ts';
import { sourceKind } from './kinds/source.ts';
import { readText, type Surroundings } from './read-text.ts';
import {
  isMapping,
  labelsOf,
  type Path,
  partsOfSchema,
  quantityOf,
  ruleAt,
  type Schema,
  trimmed,
  variantsOf,
} from './values.ts';
import type { YamlFile } from './yaml-file.ts';

/*
 * Converts one entry from the notation of the files to the values of the API, and validates it.
 *
 * - The schema of its kind decides whether a scalar is a text, a number or a boolean.
 * - A quantity has its unit in the value, and not in the key: `memory: 256m` becomes `memoryBytes: 268435456`.
 * - A reference that is not set becomes `STORED`, and is not validated. The plan checks that the mesh has a value for it.
 * - The `directory` of a source is replaced with the files in it.
 */

/** One thing in the files. */
export interface Entry {
  readonly kind: Kind;
  readonly names: readonly string[];
  readonly values: Values;
  /** The references that are not set, each with the labels of its `STORED` value. */
  readonly unset: readonly { readonly labels: readonly string[]; readonly reason: string; readonly at: string }[];
  /** Returns `FILE:LINE` of the entry, or of one of its fields. */
  locate(field?: Path): string;
}

/** An entry as it is written at a path of its file. */
interface WrittenEntry extends Pick<Entry, 'kind' | 'names'> {
  readonly path: Path;
  readonly written: Values;
}

const QUANTITY_EXAMPLES = { duration: '30s or 1h30m', size: '256m or 1.5g', rate: '50m', cores: '0.5 or 2' } as const;

/** Returns undefined if the entry is invalid. Its errors are then recorded in `file`. */
export function readEntry(entry: WrittenEntry, file: YamlFile, surroundings: Surroundings): Entry | undefined {
  const { kind, names } = entry;
  const errorsBefore = file.errors.length;
  const converter = new Converter(entry, file, surroundings);
  const converted = converter.convert(entry.written, kind.schema, []) as Values;
  if (file.errors.length > errorsBefore) return undefined;

  const error = findSchemaError(kind, converted, converter.unset);
  if (error) return file.fail(pathInFile(entry, error.field), error.message);

  const values =
    kind === sourceKind
      ? file.attempt(pathInFile(entry, ['directory']), () => withDirectory(converted, file, surroundings))
      : converted;
  if (values === undefined) return undefined;

  const locate = (field: Path = []) => file.locate(pathInFile(entry, field));
  const unset = converter.unset.map(({ field, reason }) => ({
    labels: labelsOf(converted, field),
    reason,
    at: locate(field),
  }));
  return { kind, names, values: trimmed(kind, values), unset, locate };
}

/** Returns where a field of the API is in the file. The only field of a `scalar` kind has no key there. */
function pathInFile({ kind, path }: WrittenEntry, field: Path): Path {
  const keys = kind.scalar ? field.slice(1) : field;
  return [...path, ...keys.map((key) => (typeof key === 'string' ? withoutUnit(key) : key))];
}

interface UnsetField {
  readonly field: Path;
  readonly reason: string;
}

const typesOf = (schema: Schema): string[] => variantsOf(schema).map((each) => each.type ?? typeof each.enum?.[0]);

/** Converts the values of one entry. A value that does not fit its schema is left as it is, for the validator to report. */
class Converter {
  readonly unset: UnsetField[] = [];
  readonly #entry: WrittenEntry;
  readonly #file: YamlFile;
  readonly #surroundings: Surroundings;

  constructor(entry: WrittenEntry, file: YamlFile, surroundings: Surroundings) {
    this.#entry = entry;
    this.#file = file;
    this.#surroundings = surroundings;
  }

  /** @param isProperty whether the schema names the last key of `field`. A key that the user chose, as in `env`, has no unit. */
  convert(value: unknown, schema: Schema, field: Path, isProperty = false): unknown {
    const types = typesOf(schema);
    if (types.includes('null') && (value === 'null' || value === '~')) return null;
    const rule = ruleAt(this.#entry.kind, field);
    if (rule && types.includes('string')) return this.#convertText(value, rule, field);
    if (Array.isArray(value)) return this.#convertList(value, schema, field);
    if (isMapping(value)) return this.#convertMapping(value, schema, field);

    const quantity = isProperty ? quantityOf(String(field.at(-1))) : undefined;
    if (quantity === undefined) return convertScalar(value, types);
    const example = Object(QUANTITY_EXAMPLES)[quantity.type];
    return quantity.parse(String(value)) ?? this.#file.fail(this.#pathOf(field), `expected a value such as ${example}`);
  }

  #convertText(value: unknown, rule: TextRule, field: Path): string | undefined {
    const result = this.#file.attempt(this.#pathOf(field), () => readText(value, rule, this.#file, this.#surroundings));
    if (result === undefined) return undefined;
    if (result.isSet) return result.text;
    this.unset.push({ field, reason: result.reason });
    return STORED;
  }

  #convertList(list: readonly unknown[], schema: Schema, field: Path): unknown[] {
    const { item } = partsOfSchema(schema);
    return list.map((each, index) => this.convert(each, item, [...field, index]));
  }

  #convertMapping(mapping: Values, schema: Schema, field: Path): Values {
    const { properties, item } = partsOfSchema(schema);
    const known = [...(properties?.keys() ?? [])];
    const entries = Object.entries(mapping).map(([key, part]) => {
      if (properties === undefined) return [key, this.convert(part, item, [...field, key])];
      const name = known.find((each) => withoutUnit(each) === key);
      if (name === undefined) return [key, this.#failUnknownKey(field, key, known)];
      return [name, this.convert(part, properties.get(name) ?? item, [...field, name], true)];
    });
    return Object.fromEntries(entries);
  }

  #failUnknownKey(field: Path, key: string, known: readonly string[]): undefined {
    // At the top of an entry, the user may also have meant a nested kind, such as the `routes` of an app.
    const nested = field.length === 0 ? keysAfter(this.#entry.kind.path) : [];
    return this.#file.failUnknownKey([...this.#pathOf(field), key], [...known.map(withoutUnit), ...nested]);
  }

  #pathOf(field: Path): Path {
    return pathInFile(this.#entry, field);
  }
}

function convertScalar(value: unknown, types: readonly string[]): unknown {
  const text = String(value);
  const takesNumber = types.includes('integer') || types.includes('number');
  if (types.includes('boolean') && /^(true|false)$/.test(text)) return text === 'true';
  if (takesNumber && /^-?\d+(\.\d+)?(e-\d+)?$/.test(text)) return Number(text);
  if (types.includes('object') && text === '') return {};
  return value;
}

/** Returns one error. Each member of a union reports its own, and the one in the deepest field is the most specific. */
function findSchemaError(kind: Kind, values: Values, unset: readonly UnsetField[]) {
  const isUnset = (field: Path) => unset.some((each) => each.field.join() === field.join());
  const errors = Errors(kind.schema, values).map((error) => ({ ...error, field: pointerKeys(error.instancePath) }));
  const [deepest] = errors.filter(({ field }) => !isUnset(field)).sort((a, b) => b.field.length - a.field.length);
  return deepest && { field: deepest.field, message: messageOfSchemaError(deepest, errors) };
}

type SchemaError = ReturnType<typeof Errors>[number];

function messageOfSchemaError(error: SchemaError, all: readonly SchemaError[]): string {
  if (error.keyword === 'required') return `missing: ${error.params.requiredProperties.map(withoutUnit).join(', ')}`;
  if (error.keyword !== 'const' && error.keyword !== 'enum') return error.message;
  // The validator reports the choices of a field one by one.
  const choices = all
    .filter(({ instancePath }) => instancePath === error.instancePath)
    .flatMap(({ params }) => Object(params).allowedValues ?? Object(params).allowedValue ?? []);
  return choices.length > 0 ? `expected one of: ${choices.join(', ')}` : error.message;
}

/** Replaces the `directory` of a source with its files. A file under `files` wins, unless it is a reference that is not set. */
function withDirectory({ directory, ...values }: Values, file: YamlFile, surroundings: Surroundings): Values {
  if (typeof directory !== 'string') return values;
  const root = file.resolvePath(directory);
  const found = surroundings.list(root).filter(({ path }) => path !== SUMMARY_PATH);
  const files = new Map(Object.entries(Object(values.files)));
  for (const { path } of found) {
    const isGiven = (files.get(path) ?? STORED) !== STORED;
    if (!isGiven) files.set(path, surroundings.read(posix.join(root, path))?.toString('base64'));
  }
  if (files.size === 0) throw usageError('the directory is empty');
  const executablesOnDisk = found.filter(({ isExecutable }) => isExecutable).map(({ path }) => path);
  const executables = new Set([values.executables ?? [], executablesOnDisk].flat());
  return { ...values, files: Object.fromEntries(files), executables: [...executables].sort() };
}
