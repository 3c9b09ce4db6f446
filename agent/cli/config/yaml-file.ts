import { posix } from 'node:path';
import { type Document, isMap, isNode, isScalar, isSeq, LineCounter, parseDocument } from 'yaml';
import { closestName } from '../../../protocol/foundation/closest-name.ts';
import { withoutUnit } from '../../../protocol/resources/notation.ts';
import { CliError, usageError } from '../cli-error.ts';
import type { Path } from './values.ts';

/**
 * One parsed file of `shoal apply`, and the errors that were found in it. Each error starts with `FILE:LINE`.
 * All scalars are parsed as text, so that `1.10` and `0644` stay as they are until a schema says what they mean.
 */
export class YamlFile {
  readonly errors: string[] = [];
  readonly #path: string;
  readonly #lines = new LineCounter();
  readonly #document: Document;

  constructor(path: string, text: string) {
    this.#path = path;
    const options = { schema: 'failsafe', merge: true, prettyErrors: false, lineCounter: this.#lines } as const;
    this.#document = parseDocument(text, options);
    const [problem] = [...this.#document.errors, ...this.#document.warnings];
    if (problem === undefined) return;
    // Only the start of the message is shown, because the rest can quote the file.
    const [summary] = problem.message.split(/: |; /);
    this.errors.push(`${path}:${this.#lines.linePos(problem.pos[0]).line}: invalid YAML: ${summary}`);
  }

  /** Returns the content as plain values. It throws for a bad alias, so call it inside of `attempt`. */
  readContent(): unknown {
    return this.#document.toJS({ maxAliasCount: 1_000 }) ?? {};
  }

  /** Converts a path that is written in this file to one that is relative to the root. @throws CliError if it is absolute */
  resolvePath(written: string): string {
    if (posix.isAbsolute(written)) throw usageError('expected a path relative to this file');
    return posix.join(posix.dirname(this.#path), written);
  }

  /** Returns `FILE:LINE` of a value. If the file lacks the value, it is the line of the nearest parent. */
  locate(path: Path): string {
    let node: unknown = this.#document.contents;
    let offset = 0;
    for (const key of path) {
      const pair = isMap(node) ? node.items.find((each) => isScalar(each.key) && each.key.value === key) : undefined;
      node = isSeq(node) ? node.items[Number(key)] : pair?.value;
      const start = pair?.key ?? node;
      if (isNode(start) && start.range) offset = start.range[0];
    }
    return `${this.#path}:${this.#lines.linePos(offset).line || 1}`;
  }

  /** Records an error in the value at a path. */
  fail(path: Path, message: string): undefined {
    this.errors.push([this.locate(path), path.join('.'), message].filter(Boolean).join(': '));
  }

  /** Records that the last key of a path is unknown, and suggests a known one. */
  failUnknownKey(path: Path, known: readonly string[]): undefined {
    const closest = closestName(withoutUnit(String(path.at(-1))), known);
    this.fail(path, `unknown key; ${closest ? `did you mean "${closest}"?` : `use one of: ${known.join(', ')}`}`);
  }

  /** Runs `work`. If that fails because of the file's content, it records the error at a path and returns undefined. */
  attempt<T>(path: Path, work: () => T): T | undefined {
    try {
      return work();
    } catch (error) {
      // The YAML library throws a ReferenceError for a bad alias, and an alias that contains itself overflows the stack.
      if (error instanceof RangeError) return this.fail(path, 'it is nested too deeply');
      if (error instanceof CliError || error instanceof ReferenceError) return this.fail(path, error.message);
      throw error;
    }
  }
}
