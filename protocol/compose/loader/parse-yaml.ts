import {
  Composer,
  type CST,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  type ParsedNode,
  Parser,
  type YAMLMap,
} from 'yaml';
import { msg } from '../../messages/message.ts';
import type { SourceLocation } from '../../schemas/stacks/stack-document.ts';
import { type LoadContext, NAME_LENGTH_MAX } from './load-context.ts';
import { checkDepth, LoadError } from './load-error.ts';
import { plainScalar } from './plain-scalar.ts';
import { entriesOf, isMapping, type Node } from './tree.ts';

/** Parses the documents of a YAML file, and expands aliases and `<<` keys. `from` is the place that refers to the file. */
export function parseYaml(path: string, from: SourceLocation | undefined, context: LoadContext): Node[] {
  const file = context.nameOf(path);
  const lines = new LineCounter();
  const tokens = tokenize(context.read(path, from), file, lines, context);
  // The library's checks for duplicate keys and its lookup of aliases take quadratic time, so TreeBuilder does both.
  const composer = new Composer({ schema: 'failsafe', uniqueKeys: false, resolveKnownTags: false });
  return Array.from(composer.compose(tokens, true), ({ contents, errors: [error] }) => {
    const at = { file, line: lines.linePos(error?.pos[0] ?? contents?.range[0] ?? 0).line, key: '' };
    if (error !== undefined) throw new LoadError(at, msg('loader.yaml', { reason: error.message }));
    return new TreeBuilder(lines, context).build(contents, at, 0);
  });
}

/** Feeds the parser one token at a time, to stop it before it uses too much time or stack. */
function* tokenize(text: string, file: string, lines: LineCounter, context: LoadContext): Generator<CST.Token> {
  const parser = new Parser(lines.addNewLine);
  lines.addNewLine(0);
  for (const lexeme of new Lexer().lex(text)) {
    const at = { file, line: lines.lineStarts.length, key: '' };
    context.spend('tokens', costOf(lexeme), at);
    checkDepth(parser.stack.length, at);
    yield* parser.next(lexeme);
  }
  yield* parser.end();
}

/** Each escape sequence can make the library create an error, and a directive is copied into each tag that uses it. */
function costOf(lexeme: string): number {
  if (lexeme.startsWith('%')) return lexeme.length;
  return lexeme.startsWith('"') ? lexeme.split('\\').length : 1;
}

class TreeBuilder {
  readonly #anchors = new Map<string, ParsedNode>();
  /** What each node stood for when it was first visited. An anchor may be redefined later. */
  readonly #targets = new Map<ParsedNode, ParsedNode>();
  readonly #lines: LineCounter;
  readonly #context: LoadContext;

  constructor(lines: LineCounter, context: LoadContext) {
    this.#lines = lines;
    this.#context = context;
  }

  build(written: ParsedNode | null, at: SourceLocation, depth: number): Node {
    this.#context.spend('values', 1, at);
    checkDepth(depth, at);
    if (written === null) return { at, value: null };
    const source = this.#resolve(written, at);
    if (isAlias(source)) throw new LoadError(at, msg('loader.unknown-anchor', { name: source.source }));
    const tag = source.tag === '!reset' || source.tag === '!override' ? source.tag : undefined;
    if (isScalar(source)) {
      this.#context.spend('characters', source.source.length, at);
      if (!source.source.isWellFormed()) throw new LoadError(at, msg('loader.ill-formed'));
      const isPlain = source.type === 'PLAIN' && source.tag !== 'tag:yaml.org,2002:str';
      return { at, tag, ...(isPlain ? plainScalar(source.source) : { value: source.source }) };
    }
    if (isMap(source)) return { at, tag, value: this.#mapping(source, at, depth + 1) };
    const value = source.items.map((item, index) => this.build(item, this.#place(item, at, `[${index}]`), depth + 1));
    return { at, tag, value };
  }

  #resolve(node: ParsedNode, at: SourceLocation): ParsedNode {
    const known = this.#targets.get(node);
    if (known !== undefined) return known;
    const name = isAlias(node) ? node.source : node.anchor;
    if (name === undefined) return node;
    if (name.length > NAME_LENGTH_MAX) throw new LoadError(at, msg('loader.invalid-key'));
    if (!isAlias(node)) this.#anchors.set(name, node);
    const target = this.#anchors.get(name) ?? node;
    this.#targets.set(node, target);
    return target;
  }

  #place(node: ParsedNode, parent: SourceLocation, suffix: string): SourceLocation {
    const line = node.range ? this.#lines.linePos(node.range[0]).line : parent.line;
    return { file: parent.file, line, key: (parent.key + suffix).slice(0, NAME_LENGTH_MAX) };
  }

  #mapping(source: YAMLMap.Parsed, parent: SourceLocation, depth: number): Map<string, Node> {
    const fields = new Map<string, Node>();
    const seen = new Set<string>();
    for (const pair of source.items) {
      const key = this.#resolve(pair.key, parent);
      if (!isScalar(key) || key.source.length > NAME_LENGTH_MAX) {
        throw new LoadError(this.#place(key, parent, ''), msg('loader.invalid-key'));
      }
      const name = key.source;
      if (!name.isWellFormed()) throw new LoadError(this.#place(key, parent, ''), msg('loader.ill-formed'));
      const at = this.#place(pair.key, parent, parent.key === '' ? name : `.${name}`);
      if (seen.has(name)) throw new LoadError(at, msg('loader.duplicate-key'));
      seen.add(name);
      if (name !== '<<' || key.type !== 'PLAIN') {
        fields.set(name, this.build(pair.value, at, depth));
        continue;
      }
      const merged = pair.value && this.#resolve(pair.value, at);
      for (const item of isSeq<ParsedNode>(merged) ? merged.items : [merged]) {
        const base = this.build(item, parent, depth);
        if (!isMapping(base)) throw new LoadError(at, msg('loader.expected-mapping'));
        this.#context.spend('values', entriesOf(base).length, at);
        for (const [inherited, field] of entriesOf(base)) if (!fields.has(inherited)) fields.set(inherited, field);
      }
    }
    return fields;
  }
}
