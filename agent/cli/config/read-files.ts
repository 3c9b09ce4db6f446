import { posix } from 'node:path';
import { Errors } from 'typebox/value';
import { exitCodes } from '../../../protocol/errors.ts';
import { CliError } from '../cli-error.ts';
import { count, printable } from '../view/format.ts';
import { type Kind, keysOf, type Values } from './kind.ts';
import { keysAfter, kindAt } from './kinds/index.ts';
import type { Scope } from './mesh.ts';
import { type Entry, readEntry } from './read-entry.ts';
import type { Surroundings } from './read-text.ts';
import { isMapping } from './values.ts';
import { YamlFile } from './yaml-file.ts';

/*
 * Reads the YAML files of `shoal apply` as a list of entries, without asking the mesh.
 *
 * - The keys that lead to a mapping decide its kind. For example, `stacks.shop.apps.web` is an app, because the path
 *   of that kind has a name after `stacks` and another one after `apps`.
 * - An entry may be described only once in all files.
 * - The file of one stack or team may describe nothing else, so that those who may edit it gain no other rights.
 * - Only the main file sets the scope. But if any file says `scope: partial`, all of them count as partial.
 * - Reading continues after an error, so that the user sees the errors of all files at once.
 */

export interface ConfigFile {
  /** Relative to the root. */
  readonly path: string;
  readonly text: string;
  /** The only entry that it may describe, such as `stacks` and `shop`. */
  readonly only?: readonly [section: string, name: string];
}

export interface Config {
  /** `partial` marks an export that lacks what its user could not read. */
  readonly scope: Scope | 'partial' | undefined;
  readonly entries: readonly Entry[];
}

const ERRORS_LISTED_MAX = 50;

/** Reads and checks files, the main one first, and resolves their references. @throws CliError that lists the errors */
export function readConfig(files: readonly ConfigFile[], surroundings: Surroundings): Config {
  const readers = files.map((file) => new FileReader(file, surroundings));
  const entries = readers.flatMap((reader) => reader.entries);
  const errors = [...readers.flatMap((reader) => reader.errors), ...duplicateErrors(entries)];
  if (errors.length > 0) throw invalidFiles(errors);

  const scope = readers.some((reader) => reader.scope === 'partial') ? 'partial' : readers[0]?.scope;
  if (typeof scope === 'object' && 'team' in scope && !describesTeam(entries, scope.team))
    throw invalidFiles([`${files[0]?.path}:1: scope: the files do not describe team ${scope.team}`]);
  return { scope, entries };
}

/** Returns the error for files that cannot be applied. */
export const invalidFiles = (errors: readonly string[], exitCode: number = exitCodes.usage): CliError =>
  new CliError(exitCode, `the files have ${count(errors.length, 'error')}; nothing was changed`, {
    lines: errors.slice(0, ERRORS_LISTED_MAX).flatMap((error) => printable(error).split('\n')),
  });

function duplicateErrors(entries: readonly Entry[]): string[] {
  const errors: string[] = [];
  const seen = new Map<string, Entry>();
  for (const entry of entries) {
    const keys = keysOf(entry.kind, entry.names).join('.');
    const id = `${entry.kind.path} ${keys}`;
    const earlier = seen.get(id);
    if (earlier) errors.push(`${entry.locate()}: ${keys}: it is also described in ${earlier.locate()}`);
    seen.set(id, entry);
  }
  return errors;
}

const describesTeam = (entries: readonly Entry[], team: string): boolean =>
  entries.some(({ kind, names }) => kind.path === 'teams/*' && names[0] === team);

/** Where a value is in a file. */
interface Position {
  /** The keys that lead to it, such as `['stacks', 'shop']`. */
  readonly path: readonly string[];
  /** The same keys as the path of a kind, such as `stacks/*`. */
  readonly pattern: string;
  /** The keys that are names, such as `['shop']`. */
  readonly names: readonly string[];
}

function positionBelow({ path, pattern, names }: Position, key: string): Position {
  const isName = keysAfter(pattern).includes('*');
  return {
    path: [...path, key],
    pattern: posix.join(pattern, isName ? '*' : key),
    names: isName ? [...names, key] : names,
  };
}

/** Says why the key that names an entry is invalid, if it is. */
function nameErrorOf(kind: Kind, { pattern, names }: Position): string | undefined {
  if (kind.name === undefined || !pattern.endsWith('*')) return undefined;
  const [error] = Errors(kind.name, names.at(-1));
  return error && `invalid name: ${Object(kind.name).description ?? error.message}`;
}

/** Finds the scope and the entries of one file. */
class FileReader {
  readonly entries: Entry[] = [];
  scope: Config['scope'];
  readonly #file: YamlFile;
  readonly #only: ConfigFile['only'];
  readonly #surroundings: Surroundings;

  constructor({ path, text, only }: ConfigFile, surroundings: Surroundings) {
    this.#file = new YamlFile(path, text);
    this.#only = only;
    this.#surroundings = surroundings;
    if (this.errors.length === 0) this.#file.attempt([], () => this.#readRoot(this.#file.readContent()));
  }

  get errors(): readonly string[] {
    return this.#file.errors;
  }

  #readRoot(root: unknown): undefined {
    if (!isMapping(root)) return this.#file.fail([], 'expected a mapping with keys such as stacks');
    const { scope, ...sections } = root;
    this.scope = this.#readScope(scope);
    this.#refuseOtherEntries(sections);
    this.#visit(sections, { path: [], pattern: '', names: [] });
  }

  #readScope(scope: unknown): Config['scope'] {
    if (scope === undefined || scope === 'partial') return scope;
    const isMainFile = this.#only === undefined;
    const team = isMapping(scope) && Object.keys(scope).length === 1 ? scope.team : undefined;
    if (isMainFile && scope === 'mesh') return scope;
    if (isMainFile && typeof team === 'string') return { team };
    return this.#file.fail(['scope'], 'expected "mesh" or "{team: NAME}", and only in the main file');
  }

  /** Reports everything in the file of one stack or team that is not that stack or team. */
  #refuseOtherEntries(sections: Values): void {
    if (this.#only === undefined) return;
    const [section, name] = this.#only;
    for (const [key, entries] of Object.entries(sections)) {
      const hasOthers = key !== section || Object.keys(Object(entries)).some((each) => each !== name);
      if (hasOthers) this.#file.fail([key], `this file may describe only ${section}.${name}; move or rename the rest`);
    }
  }

  /** Adds the entry at a position, if a kind has that path, and then the entries below it. */
  #visit(value: unknown, position: Position): undefined {
    const { path, pattern } = position;
    const kind = kindAt(pattern);
    const nameError = kind && nameErrorOf(kind, position);
    if (nameError) return this.#file.fail(path, nameError);
    if (kind?.scalar) return this.#addEntry(kind, position, { [kind.scalar]: value });
    // A key without a value is parsed as an empty text.
    if (value !== '' && !isMapping(value)) return this.#file.fail(path, 'expected a mapping');

    const nestedKeys = keysAfter(pattern);
    const { nested = [], own = [] } = Object.groupBy(Object.entries(value), ([key]) =>
      nestedKeys.includes(key) || nestedKeys.includes('*') ? 'nested' : 'own',
    );
    // Settings that always exist would be reset by an empty entry. So a mapping that only leads to other entries adds none.
    const onlyLeadsToOthers = own.length === 0 && nested.length > 0;
    if (kind === undefined) {
      for (const [key] of own) this.#file.failUnknownKey([...path, key], nestedKeys);
    } else if (!(kind.isImplicit && onlyLeadsToOthers)) {
      this.#addEntry(kind, position, Object.fromEntries(own));
    }
    for (const [key, part] of nested) this.#visit(part, positionBelow(position, key));
  }

  #addEntry(kind: Kind, { path, names }: Position, written: Values): undefined {
    const entry = readEntry({ kind, names, path, written }, this.#file, this.#surroundings);
    if (entry) this.entries.push(entry);
  }
}
