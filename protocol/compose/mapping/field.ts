import { type Message, msg, toDetail } from '../../messages/message.ts';
import type { SourceLocation, StackNotice } from '../../schemas/stacks/stack-document.ts';
import { parseBytes, parseDuration } from '../../units.ts';
import type { Json, Project } from '../project.ts';

const NOTICES_PER_LEVEL = 500;
const TEXT_LENGTH_MAX = 1_024;

/** Collects the notices about one project, without duplicates. */
export class Notices {
  readonly #byLevel: Record<StackNotice['level'], Map<string, StackNotice>> = {
    error: new Map(),
    warning: new Map(),
    note: new Map(),
  };

  add(level: StackNotice['level'], message: Message, at?: SourceLocation): void {
    const notices = this.#byLevel[level];
    if (notices.size >= NOTICES_PER_LEVEL) return;
    const notice = { level, ...(at && { at }), ...toDetail(message, TEXT_LENGTH_MAX) };
    notices.set(`${at?.key} ${notice.detail}`, notice);
  }

  get hasError(): boolean {
    return this.#byLevel.error.size > 0;
  }

  list(): StackNotice[] {
    return Object.values(this.#byLevel).flatMap((notices) => [...notices.values()]);
  }
}

const isMapping = (value: unknown): value is Readonly<Record<string, Json>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** A value in a project's model. Reading it as the wrong type reports an error, and returns the same as for an absent value. */
export class Field {
  readonly value: Json | undefined;
  readonly #path: readonly (string | number)[];
  readonly #project: Project;
  readonly #notices: Notices;

  constructor(project: Project, notices: Notices, value: Json | undefined, path: readonly (string | number)[] = []) {
    this.value = value ?? undefined;
    this.#path = path;
    this.#project = project;
    this.#notices = notices;
  }

  get key(): string {
    return String(this.#path.at(-1));
  }

  get isSet(): boolean {
    return this.value !== undefined;
  }

  get isMapping(): boolean {
    return isMapping(this.value);
  }

  get at(): SourceLocation {
    const { file, line, key } = this.#project.locate(this.#path);
    return { file: file.slice(0, TEXT_LENGTH_MAX), line, key: key.slice(0, TEXT_LENGTH_MAX) };
  }

  error(message: Message): undefined {
    this.#notices.add('error', message, this.at);
  }

  warn(message: Message): undefined {
    this.#notices.add('warning', message, this.at);
  }

  note(message: Message): undefined {
    this.#notices.add('note', message, this.at);
  }

  refuse(reason: Message): undefined {
    this.error(msg('mapping.refused', { reason }));
  }

  ignore(reason: Message): undefined {
    this.warn(msg('mapping.ignored', { reason }));
  }

  /** Returns this field if it is set, and otherwise the other one. */
  or(other: Field): Field {
    return this.isSet ? this : other;
  }

  get(key: string, ...below: readonly string[]): Field {
    const mapping = this.mapping() ?? {};
    const child = this.#child(key, Object.hasOwn(mapping, key) ? mapping[key] : undefined);
    return below.reduce((field, next) => field.get(next), child);
  }

  mapping(): Readonly<Record<string, Json>> | undefined {
    return this.value === undefined || isMapping(this.value) ? this.value : this.error(msg('mapping.expected-mapping'));
  }

  /** Returns the values of a mapping, sorted by key, so that reordering a file changes nothing. */
  entries(): Field[] {
    return Object.keys(this.mapping() ?? {})
      .sort()
      .map((key) => this.get(key));
  }

  /** Returns the items of a list. Any other value counts as a list of one. */
  items(): Field[] {
    if (Array.isArray(this.value)) return this.value.map((item, index) => this.#child(index, item));
    return this.isSet ? [this] : [];
  }

  text(): string | undefined {
    return typeof this.value === 'object' ? this.error(msg('mapping.expected-text')) : this.value?.toString();
  }

  texts(): string[] {
    return this.items().flatMap((item) => item.text() ?? []);
  }

  /** Reads a mapping of texts, without its null values. */
  record(): Record<string, string> {
    return Object.fromEntries(
      this.entries().flatMap((entry) => (entry.isSet ? [[entry.key, entry.text() ?? '']] : [])),
    );
  }

  /** Reads text with a parser that returns undefined if it is invalid. Empty text counts as absent. */
  parse<T>(example: string, parser: (text: string) => T | undefined): T | undefined {
    const text = this.text();
    if (!text) return undefined;
    return (
      (text.length > TEXT_LENGTH_MAX ? undefined : parser(text)) ?? this.error(msg('mapping.expected', { example }))
    );
  }

  choice<const T extends string>(...choices: readonly T[]): T | undefined {
    return this.parse(choices.join(', '), (text) => choices.find((choice) => choice === text));
  }

  flag(): boolean | undefined {
    return this.parse('true, false', (text) =>
      /^(false|no?|off)$/i.test(text) ? false : /^(true|y|yes|on)$/i.test(text) || undefined,
    );
  }

  number(): number | undefined {
    return this.parse('2', (text) => (Number.isFinite(Number(text)) ? Number(text) : undefined));
  }

  /** Reads a size. As in Docker, -1 stands for no limit. */
  bytes(): number | undefined {
    return this.parse('512m', (text) => (text === '-1' ? -1 : parseBytes(text)));
  }

  durationMs(): number | undefined {
    return this.parse('1m30s', parseDuration);
  }

  /** Reads file permissions, and returns their octal digits. */
  mode(): string | undefined {
    return typeof this.value === 'number'
      ? this.value.toString(8)
      : this.parse('0440', (text) => /^(?:0o?)?([0-7]{1,4})$/.exec(text)?.[1]);
  }

  #child(key: string | number, value: Json | undefined): Field {
    return new Field(this.#project, this.#notices, value, [...this.#path, key]);
  }
}
