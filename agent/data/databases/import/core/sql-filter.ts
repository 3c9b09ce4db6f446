/** A rule sees at least this much of a statement, which is enough for the column list of the widest table. */
const HEAD_CHARS = 256 * 1_024;
/** No token is longer, so none is cut by the end of a chunk. */
const TOKEN_CHARS = 256;

/** A part of SQL text that has no statements, such as a string. The groups `skip` and `nest` of its pattern do not end it. */
export interface Span {
  readonly end: RegExp;
  readonly isComment?: boolean;
  /** True for a command of the client, whose end also ends the statement. */
  readonly isCommand?: boolean;
}

/** The syntax of an engine's client, and the changes that its dumps need. All patterns have the flag `g`. */
export interface Dialect {
  /** Finds the next delimiter, or the start of the next span. */
  readonly tokens: RegExp;
  /** Returns the span that a token opens, or undefined for a delimiter. `isFirst` says that it starts a statement. */
  spanOf(token: string, isFirst: boolean): Span | undefined;
  /** Returns what replaces the start of a statement. An empty text removes all of the statement. */
  rewrite(statement: string): string;
  /** Returns the rows that follow a statement, if it has any. */
  rowsAfter?(statement: string): Span | undefined;
}

/** Rewrites the statements of a dump as it streams by. It never takes a string, a comment or a row for a statement. */
export class SqlFilter {
  readonly #dialect: Dialect;
  /** What has not been scanned, after one character that patterns may look back at. */
  #rest = '\n';
  #span: Span | undefined;
  #depth = 0;
  #state: 'between' | 'holding' | 'passing' | 'dropping' = 'between';
  #head = '';

  constructor(dialect: Dialect) {
    this.#dialect = dialect;
  }

  /** Takes the next bytes of the dump as Latin-1 text, and returns the next output. */
  push(chunk: string, isLast = false): string {
    const text = this.#rest + chunk;
    const limit = isLast ? text.length : text.length - TOKEN_CHARS;
    let at = 1;
    let taken = 1;
    let output = '';
    const takeUntil = (end: number) => {
      if (this.#state === 'holding') this.#head += text.slice(taken, end);
      else if (this.#state !== 'dropping') output += text.slice(taken, end);
      taken = end;
    };
    while (at < limit) {
      const span = this.#span;
      const pattern = span?.end ?? this.#dialect.tokens;
      pattern.lastIndex = at;
      const found = pattern.exec(text);
      const token = found !== null && found.index < limit ? found : undefined;
      const isBetween = span === undefined && this.#state === 'between';
      const wordAt = isBetween ? text.slice(at, token?.index ?? limit).search(/\S/) : -1;
      if (token)
        this.#span = span ? this.#within(span, token) : this.#dialect.spanOf(token[0], isBetween && wordAt < 0);
      if (wordAt >= 0 || (isBetween && token && !this.#span?.isComment)) {
        takeUntil(wordAt >= 0 ? at + wordAt : (token?.index ?? at));
        this.#state = 'holding';
      }
      at = token ? token.index + token[0].length : limit;
      if (token === undefined || this.#span !== undefined || (span && !span.isCommand)) continue;
      takeUntil(at);
      output += this.#release();
      this.#span = this.#dialect.rowsAfter?.(this.#head);
      this.#state = 'between';
      this.#head = '';
    }
    takeUntil(at);
    this.#rest = text.slice(at - 1);
    return isLast || this.#head.length > HEAD_CHARS ? output + this.#release() : output;
  }

  #within(span: Span, { groups }: RegExpExecArray): Span | undefined {
    if (groups?.skip) return span;
    if (!groups?.nest && this.#depth === 0) return undefined;
    this.#depth += groups?.nest ? 1 : -1;
    return span;
  }

  #release(): string {
    if (this.#state !== 'holding') return '';
    const text = this.#dialect.rewrite(this.#head);
    this.#state = text === '' ? 'dropping' : 'passing';
    return text;
  }
}
