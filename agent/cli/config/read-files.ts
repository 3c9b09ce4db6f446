import { posix } from 'node:path';
import { Errors } from 'typebox/value';
import { isMap, isNode, isScalar, isSeq, LineCounter, parseDocument } from 'yaml';
import { exitCodes } from '../../../protocol/errors.ts';
import { closestName } from '../../../protocol/foundation/closest-name.ts';
import { pointerKeys } from '../../../protocol/foundation/json-pointer.ts';
import { withoutUnit } from '../../../protocol/resources/notation.ts';
import { SUMMARY_PATH } from '../../../protocol/stacks/exported-files.ts';
import { CliError, usageError } from '../cli-error.ts';
import { count, printable } from '../view/format.ts';
import { type Kind, keysOf, STORED, type TextRule, type Values } from './kind.ts';
import { keysAfter, kindAt } from './kinds/index.ts';
import { sourceKind } from './kinds/source.ts';
import type { Scope } from './mesh.ts';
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

/** Files from a repository can name only variables with this prefix, and so cannot take the credentials of a CI job. */
export const ENV_PREFIX = 'MESH_';

/** What the files may read. Paths are relative to their root. */
export interface Surroundings {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The variables that the user allows besides those with `ENV_PREFIX`. */
  readonly allowedEnv: readonly string[];
  /** Returns undefined if the file does not exist. @throws CliError if it is outside the root */
  read(path: string): Buffer | undefined;
  /** Lists the files below a directory, relative to it. @throws CliError */
  list(directory: string): readonly { readonly path: string; readonly isExecutable: boolean }[];
}

export interface ConfigFile {
  /** Relative to the root. */
  readonly path: string;
  readonly text: string;
  /** The only entry that it may describe, such as `stacks` and `shop`. */
  readonly only?: readonly [section: string, name: string];
}

/** One thing in the files. */
export interface Entry {
  readonly kind: Kind;
  readonly names: readonly string[];
  readonly values: Values;
  /** The references that are not set, each with the labels of its `STORED` value. */
  readonly unset: readonly { readonly labels: readonly string[]; readonly reference: string; readonly at: string }[];
  /** Returns `FILE:LINE` of the entry, or of one of its fields. */
  locate(field?: Path): string;
}

export interface Config {
  /** `partial` marks an export that lacks what its user could not read. */
  readonly scope: Scope | 'partial' | undefined;
  readonly entries: readonly Entry[];
}

const UNITS = { duration: '30s or 1h30m', size: '256m or 1.5g', rate: '50m', cores: '0.5 or 2' } as const;

/** Reads one file. All scalars are parsed as text and then converted by their schema, so `1.10` and `0644` stay as they are. */
class FileReader {
  readonly entries: Entry[] = [];
  readonly errors: string[] = [];
  scope: Config['scope'];
  readonly #file: ConfigFile;
  readonly #surroundings: Surroundings;
  readonly #lines = new LineCounter();
  readonly #contents: unknown;

  constructor(file: ConfigFile, surroundings: Surroundings) {
    this.#file = file;
    this.#surroundings = surroundings;
    const options = { schema: 'failsafe', merge: true, prettyErrors: false, lineCounter: this.#lines } as const;
    const document = parseDocument(file.text, options);
    this.#contents = document.contents;
    // The rest of a message can quote the file.
    for (const { pos, message } of [...document.errors, ...document.warnings].slice(0, 1))
      this.errors.push(`${file.path}:${this.#lines.linePos(pos[0]).line}: invalid YAML: ${message.split(/: |; /)[0]}`);
    if (this.errors.length === 0)
      this.#attempt([], () => this.#readRoot(document.toJS({ maxAliasCount: 1_000 }) ?? {}));
  }

  #locate(path: Path): string {
    let node = this.#contents;
    let offset = 0;
    for (const key of path) {
      const pair = isMap(node) ? node.items.find((each) => isScalar(each.key) && each.key.value === key) : undefined;
      node = isSeq(node) ? node.items[Number(key)] : pair?.value;
      const start = pair?.key ?? node;
      offset = (isNode(start) ? start.range?.[0] : undefined) ?? offset;
    }
    return `${this.#file.path}:${this.#lines.linePos(offset).line || 1}`;
  }

  #fail(path: Path, message: string): undefined {
    this.errors.push([this.#locate(path), path.join('.'), message].filter(Boolean).join(': '));
  }

  #attempt<T>(path: Path, work: () => T): T | undefined {
    try {
      return work();
    } catch (error) {
      // The YAML library throws a ReferenceError for a bad alias, and an alias that contains itself overflows the stack.
      if (error instanceof RangeError) return this.#fail(path, 'it is nested too deeply');
      if (error instanceof CliError || error instanceof ReferenceError) return this.#fail(path, error.message);
      throw error;
    }
  }

  #unknown(path: Path, known: readonly string[]): undefined {
    const closest = closestName(withoutUnit(String(path.at(-1))), known);
    this.#fail(path, `unknown key; ${closest ? `did you mean "${closest}"?` : `use one of: ${known.join(', ')}`}`);
  }

  #readRoot(root: unknown): undefined {
    if (!isMapping(root)) return this.#fail([], 'expected a mapping with keys such as stacks');
    const { scope, ...sections } = root;
    const [section, name] = this.#file.only ?? [];
    const team = isMapping(scope) && Object.keys(scope).length === 1 ? scope.team : undefined;
    if (scope === 'partial' || (scope === 'mesh' && !section)) this.scope = scope;
    else if (typeof team === 'string' && !section) this.scope = { team };
    else if (scope !== undefined) this.#fail(['scope'], 'expected "mesh" or "{team: NAME}", and only in the main file');
    // Those who may edit the file of one stack or team must not gain more through it.
    for (const [key, names] of Object.entries(section ? sections : {}))
      if (key !== section || Object.keys(Object(names)).some((each) => each !== name))
        this.#fail([key], `this file may describe only ${section}.${name}; move or rename the rest`);
    this.#visit(sections, [], '', []);
  }

  /** @param pattern the path with `*` in place of names */
  #visit(value: unknown, path: readonly string[], pattern: string, names: readonly string[]): undefined {
    const kind = kindAt(pattern);
    const keys = keysAfter(pattern);
    const [nameError] = kind?.name && pattern.endsWith('*') ? Errors(kind.name, names.at(-1)) : [];
    if (nameError) return this.#fail(path, `invalid name: ${Object(kind?.name).description ?? nameError.message}`);
    if (kind?.scalar) return this.#addEntry(kind, names, { [kind.scalar]: value }, path);
    if (value !== '' && !isMapping(value)) return this.#fail(path, 'expected a mapping');
    const all = Object.entries(value);
    const { nested = [], own = [] } = Object.groupBy(all, ([key]) =>
      keys.includes(key) || keys.includes('*') ? 'nested' : 'own',
    );
    if (kind === undefined) for (const [key] of own) this.#unknown([...path, key], keys);
    // A mapping that only leads to other entries says nothing about settings that always exist.
    else if (!kind.isImplicit || own.length > 0 || nested.length === 0)
      this.#addEntry(kind, names, Object.fromEntries(own), path);
    for (const [key, part] of nested) {
      const isName = keys.includes('*');
      this.#visit(part, [...path, key], posix.join(pattern, isName ? '*' : key), isName ? [...names, key] : names);
    }
  }

  #addEntry(kind: Kind, names: readonly string[], written: Values, path: Path): undefined {
    const errorsBefore = this.errors.length;
    const inFile = (field: Path) => [
      ...path,
      ...field.slice(kind.scalar ? 1 : 0).map((key) => (typeof key === 'string' ? withoutUnit(key) : key)),
    ];
    const unset: { field: Path; reference: string }[] = [];

    const convert = (value: unknown, schema: Schema, field: Path, isProperty = false): unknown => {
      const types = variantsOf(schema).map((each) => each.type ?? typeof each.enum?.[0]);
      const rule = ruleAt(kind, field);
      if (types.includes('null') && (value === 'null' || value === '~')) return null;
      if (rule && types.includes('string'))
        return this.#attempt(inFile(field), () =>
          this.#readText(value, rule, (reference) => unset.push({ field, reference })),
        );
      const { properties, item } = partsOfSchema(schema);
      if (Array.isArray(value)) return value.map((each, index) => convert(each, item, [...field, index]));
      if (isMapping(value)) {
        const known = [...(properties?.keys() ?? [])];
        const entries = Object.entries(value).map(([key, part]) => {
          const name = properties ? known.find((each) => withoutUnit(each) === key) : key;
          const nested = field.length === 0 ? keysAfter(kind.path) : [];
          if (name === undefined)
            return [key, this.#unknown([...inFile(field), key], [...known.map(withoutUnit), ...nested])];
          return [name, convert(part, properties?.get(name) ?? item, [...field, name], properties !== undefined)];
        });
        return Object.fromEntries(entries);
      }
      const text = String(value);
      const quantity = isProperty ? quantityOf(String(field.at(-1))) : undefined;
      if (quantity)
        return (
          quantity.parse(text) ?? this.#fail(inFile(field), `expected a value such as ${Object(UNITS)[quantity.type]}`)
        );
      if (types.includes('boolean') && /^(true|false)$/.test(text)) return text === 'true';
      if ((types.includes('integer') || types.includes('number')) && /^-?\d+(\.\d+)?(e-\d+)?$/.test(text))
        return Number(text);
      return text === '' && types.includes('object') ? {} : value;
    };

    const converted = convert(written, kind.schema, []) as Values;
    if (this.errors.length > errorsBefore) return;
    const isUnset = (field: Path) => unset.some((each) => each.field.join() === field.join());
    const errors = Errors(kind.schema, converted).map((error) => ({
      ...error,
      field: pointerKeys(error.instancePath),
    }));
    // Each member of a union reports its own error, and the deepest says most.
    const [error] = errors.filter(({ field }) => !isUnset(field)).sort((a, b) => b.field.length - a.field.length);
    if (error) return this.#fail(inFile(error.field), messageOfSchemaError(error, errors));
    const values =
      kind === sourceKind ? this.#attempt(inFile(['directory']), () => this.#withDirectory(converted)) : converted;
    if (values === undefined) return;
    const locate = (field: Path = []) => this.#locate(inFile(field));
    const references = unset.map(({ field, reference }) => ({
      labels: labelsOf(converted, field),
      reference,
      at: locate(field),
    }));
    this.entries.push({ kind, names, values: trimmed(kind, values), unset: references, locate });
  }

  #pathOf(written: string): string {
    if (posix.isAbsolute(written)) throw usageError('expected a path relative to this file');
    return posix.join(posix.dirname(this.#file.path), written);
  }

  /** Resolves a text or a reference. An empty variable is not set, because CI systems pass unknown ones that way. */
  #readText(value: unknown, { level, form }: TextRule, onUnset: (reference: string) => void): string {
    const encode = (bytes: Buffer) => bytes.toString(form === 'base64' ? 'base64' : 'utf8');
    if (typeof value === 'string' && level !== 'secret') return encode(Buffer.from(value));
    const [[type, name] = [], ...others] = isMapping(value) ? Object.entries(value) : [];
    if (type === 'base64' && level === 'file' && typeof name === 'string') return encode(Buffer.from(name, 'base64'));
    if (typeof name !== 'string' || others.length > 0 || (type !== 'env' && type !== 'file'))
      throw usageError(
        `expected ${level === 'secret' ? 'a reference' : 'a text, or a reference'}: {env: ${ENV_PREFIX}NAME} or {file: PATH}`,
      );
    const { env, allowedEnv, read } = this.#surroundings;
    if (type === 'env' && /^SHOAL_/i.test(name))
      throw usageError(`${name} belongs to the CLI, so files cannot read it`);
    if (type === 'env' && !name.startsWith(ENV_PREFIX) && !allowedEnv.includes(name))
      throw usageError(
        `files can read only variables that start with ${ENV_PREFIX}; rename it, or use: shoal apply --allow-env ${name}`,
      );
    const bytes = type === 'env' ? Buffer.from(env[name] ?? '') : read(this.#pathOf(name));
    if (bytes?.length || (bytes && type === 'file' && level !== 'secret'))
      return form === 'line' ? encode(bytes).replace(/\r?\n$/, '') : encode(bytes);
    onUnset(type === 'env' ? `the variable ${name} is not set` : `the file ${name} is missing or empty`);
    return STORED;
  }

  /** Replaces the `directory` of a source with its files. */
  #withDirectory({ directory, ...values }: Values): Values {
    if (typeof directory !== 'string') return values;
    const root = this.#pathOf(directory);
    const found = this.#surroundings.list(root).filter(({ path }) => path !== SUMMARY_PATH);
    const files = new Map(Object.entries(Object(values.files)));
    for (const { path } of found)
      if ((files.get(path) ?? STORED) === STORED)
        files.set(path, this.#surroundings.read(posix.join(root, path))?.toString('base64'));
    if (files.size === 0) throw usageError('the directory is empty');
    const executables = [
      values.executables ?? [],
      found.flatMap(({ path, isExecutable }) => (isExecutable ? path : [])),
    ];
    return { ...values, files: Object.fromEntries(files), executables: [...new Set(executables.flat())].sort() };
  }
}

type SchemaError = ReturnType<typeof Errors>[number];

/** Names the choices of a field, which the validator reports one by one. */
function messageOfSchemaError(error: SchemaError, all: readonly SchemaError[]): string {
  const choices = all
    .filter(({ instancePath }) => instancePath === error.instancePath)
    .flatMap(({ params }) => Object(params).allowedValues ?? Object(params).allowedValue ?? []);
  if (error.keyword === 'required') return `missing: ${error.params.requiredProperties.map(withoutUnit).join(', ')}`;
  return choices.length > 0 && ['const', 'enum'].includes(error.keyword)
    ? `expected one of: ${choices.join(', ')}`
    : error.message;
}

const ERRORS_LISTED_MAX = 50;

/** Returns the error for files that cannot be applied. */
export const invalidFiles = (errors: readonly string[], exitCode: number = exitCodes.usage): CliError =>
  new CliError(exitCode, `the files have ${count(errors.length, 'error')}; nothing was changed`, {
    lines: errors.slice(0, ERRORS_LISTED_MAX).flatMap((error) => printable(error).split('\n')),
  });

/** Reads and checks files, the main one first, and resolves their references. @throws CliError that lists the errors */
export function readConfig(files: readonly ConfigFile[], surroundings: Surroundings): Config {
  const readers = files.map((file) => new FileReader(file, surroundings));
  const entries = readers.flatMap((reader) => reader.entries);
  const errors = readers.flatMap((reader) => reader.errors);
  const seen = new Map<string, Entry>();
  for (const entry of entries) {
    const key = keysOf(entry.kind, entry.names).join('.');
    const first = seen.get(`${entry.kind.path} ${key}`);
    if (first) errors.push(`${entry.locate()}: ${key}: it is also described in ${first.locate()}`);
    seen.set(`${entry.kind.path} ${key}`, entry);
  }
  const scope = readers.some((reader) => reader.scope === 'partial') ? 'partial' : readers[0]?.scope;
  if (errors.length === 0 && typeof scope === 'object' && 'team' in scope && !seen.has(`teams/* teams.${scope.team}`))
    errors.push(`${files[0]?.path}:1: scope: the files do not describe team ${scope.team}`);
  if (errors.length > 0) throw invalidFiles(errors);
  return { scope, entries };
}
