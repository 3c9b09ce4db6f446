import { posix } from 'node:path';
import { linkPlaceholderOf } from '../../data/link-variables.ts';
import { limits } from '../../limits.ts';
import { type Message, msg, toDetail } from '../../messages/message.ts';
import type { SourceLocation, StackNotice } from '../../schemas/stacks/stack-document.ts';
import type { LoadOptions, Lookup, ProjectFiles, Usage } from '../project.ts';
import { LoadError } from './load-error.ts';

/** The work that one project may cause, over all its files and passes. Loading blocks the agent's event loop. */
const BUDGET = { files: 512, bytes: 2 * limits.fileBytes, tokens: 50_000, values: 150_000, characters: 8_000_000 };
const NOTICES_MAX = 100;
/** The limit for keys and file names, as in `SourceLocation`. */
export const NAME_LENGTH_MAX = 1_024;

/** What the variables and relative paths of a file refer to. */
export interface Scope {
  readonly context: LoadContext;
  readonly directory: string;
  readonly variables: { get(name: string): string | undefined };
}

/** The file access, notices and remaining budget of one load. */
export class LoadContext {
  readonly notices: StackNotice[] = [];
  readonly unsetVariables = new Set<string>();
  readonly usage: Usage = {
    composePaths: [],
    envPaths: [],
    envFiles: new Map(),
    lookups: [],
    passed: new Set(),
    secretPaths: new Set(),
    secretVariables: new Set(),
  };
  readonly stackVariables: LoadOptions['stackVariables'];
  readonly keptEntries: LoadOptions['keptEntries'];
  hasErrors = false;
  readonly #keptVariables: LoadOptions['keptVariables'];
  readonly #linkedVariables: LoadOptions['linkedVariables'];
  readonly #remaining = { ...BUDGET };
  readonly #files: ProjectFiles;
  readonly #workingDirectory: string;

  constructor({ files, workingDirectory, stackVariables, keptVariables, keptEntries, linkedVariables }: LoadOptions) {
    this.#linkedVariables = linkedVariables;
    this.stackVariables = stackVariables;
    this.keptEntries = keptEntries;
    this.#keptVariables = keptVariables;
    this.#files = files;
    this.#workingDirectory = workingDirectory;
  }

  report(level: 'error' | 'warning', at: SourceLocation | undefined, message: Message): void {
    const isFirstError = level === 'error' && !this.hasErrors;
    this.hasErrors ||= isFirstError;
    if (isFirstError || this.notices.length < NOTICES_MAX) {
      this.notices.push({ level, ...(at && { at }), ...toDetail(message, 1_024) });
    }
  }

  /** Returns the value of a variable, and records its use. */
  lookUp(
    variables: Scope['variables'],
    name: string,
    at?: SourceLocation,
    { purpose, fallback }: Partial<Pick<Lookup, 'purpose' | 'fallback'>> = {},
  ): string | undefined {
    // Its use is not recorded, so that the placeholder is never stored as a value.
    if (this.#linkedVariables?.includes(name)) return linkPlaceholderOf(name);
    const own = variables.get(name);
    const value = own ?? this.#keptVariables?.get(name);
    this.usage.lookups.push({ name, value, at, purpose, fallback, isKept: value !== own });
    return value;
  }

  /** Charges work to the budget, and ends the load if it is used up. */
  spend(kind: keyof typeof BUDGET, amount: number, at: SourceLocation | undefined): void {
    this.#remaining[kind] -= amount;
    if (this.#remaining[kind] < 0) throw new LoadError(at, msg('loader.too-large'));
  }

  /** Returns the name of a file in messages. */
  nameOf(path: string): string {
    const relative = posix.relative(this.#workingDirectory, path);
    return (relative === '' || relative.startsWith('../../') ? path : relative).slice(0, NAME_LENGTH_MAX);
  }

  isFile(path: string, at?: SourceLocation): boolean {
    this.spend('files', 1, at);
    return this.#files.stat(path)?.kind === 'file';
  }

  /** Returns the text of a file. `at` is the place that refers to it. */
  read(path: string, at: SourceLocation | undefined): string {
    const file = this.nameOf(path);
    this.spend('files', 1, at);
    if (path === '/dev/null') return '';
    this.spend('bytes', this.#files.stat(path)?.sizeBytes ?? 0, at ?? { file, line: 0, key: '' });
    const content = this.#files.read(path);
    if (content === undefined) throw new LoadError(at, msg('loader.unreadable', { file }));
    return new TextDecoder().decode(content).replaceAll('\r\n', '\n');
  }
}
