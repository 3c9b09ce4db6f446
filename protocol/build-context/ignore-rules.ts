import { posix } from 'node:path';
import { ShoalError } from '../errors.ts';
import { msg } from '../messages/message.ts';

const PATTERN_CHARACTERS_MAX = 16_384;
const TOKEN = /\*\*\/?|\\.|\[(?:\\.|[^\]\\[])+\]|./gsu;

/** A position in a pattern. A `directories` step (`**` and a slash) is followed by the `anything` and the slash that it may skip. */
type Step =
  | { readonly type: 'character'; readonly accepts: (character: string) => boolean }
  | { readonly type: 'name' | 'anything' | 'directories' | 'end' };
type RuleStep = Step & { readonly isException: boolean };

/**
 * The state of a `.dockerignore` file at one path, with the rules of moby/patternmatcher. It advances all patterns one character at a
 * time (Thompson's algorithm), because a hostile pattern would make a backtracking regular expression block the agent.
 */
export class IgnoreRules {
  readonly #steps: readonly RuleStep[];
  readonly #active: readonly number[];
  /** The `end` step of the last pattern that matches this path or one of its parents, or -1. */
  readonly #match: number;

  private constructor(steps: readonly RuleStep[], active: readonly number[], match: number) {
    this.#steps = steps;
    this.#active = active;
    this.#match = match;
  }

  /** Returns the state at the root of the context. @throws ShoalError invalid-request */
  static parse(text: string): IgnoreRules {
    const lines = text
      .split('\n')
      .filter((line) => !/^\ufeff?#/.test(line))
      .map((line) => line.trim())
      .filter((line) => line !== '');
    if (lines.join('').length > PATTERN_CHARACTERS_MAX)
      throw new ShoalError('invalid-request', msg('build-source.ignore-too-long', { max: PATTERN_CHARACTERS_MAX }));
    const steps: RuleStep[] = [];
    const starts = lines.map((line) => {
      const start = steps.length;
      const isException = line.startsWith('!');
      const pattern = posix.normalize(line.replace(/^!\s*/, '')).replace(/^\/|\/$/g, '');
      for (const step of compile(pattern)) steps.push({ ...step, isException });
      return start;
    });
    return new IgnoreRules(steps, withSkips(steps, starts), -1);
  }

  get isIgnored(): boolean {
    return this.#steps[this.#match]?.isException === false;
  }

  /** Whether an exception may bring back something below this directory. */
  get hasExceptionsBelow(): boolean {
    return this.#active.some((index) => index > this.#match && this.#steps[index]?.isException);
  }

  /** Returns the state at an entry of this directory. */
  enter(name: string): IgnoreRules {
    let active = this.#active;
    for (const character of name) active = this.#advance(active, character);
    const match = Math.max(this.#match, ...active.filter((index) => this.#steps[index]?.type === 'end'));
    return new IgnoreRules(this.#steps, this.#advance(active, '/'), match);
  }

  #advance(active: readonly number[], character: string): number[] {
    const next: number[] = [];
    for (const index of active) {
      const step = this.#steps[index];
      if (step?.type === 'character' && step.accepts(character)) next.push(index + 1);
      if (step?.type === 'anything' || (step?.type === 'name' && character !== '/')) next.push(index);
    }
    return withSkips(this.#steps, next);
  }
}

/** Adds the steps that are reached when wildcards match nothing. */
function withSkips(steps: readonly Step[], indexes: readonly number[]): number[] {
  const reached = new Set(indexes);
  for (const index of reached) {
    const type = steps[index]?.type;
    if (type !== 'character' && type !== 'end') reached.add(index + 1);
    if (type === 'directories') reached.add(index + 3);
  }
  return [...reached];
}

const literal = (expected: string): Step => ({ type: 'character', accepts: (character) => character === expected });

function compile(pattern: string): Step[] {
  const steps = (pattern.match(TOKEN) ?? []).flatMap((token, index, all): Step | Step[] => {
    if (token === '*') return { type: 'name' };
    if (token === '?') return { type: 'character', accepts: (character) => character !== '/' };
    if (token.startsWith('[')) return characterClass(token, pattern);
    if (!token.startsWith('**')) return literal(token.replace(/^\\/, ''));
    // Docker treats a leading `**` before plain text as a suffix match.
    const isSuffix = index === 0 && token === '**' && !/[*?[\\]/.test(pattern.slice(2));
    if (isSuffix || index === all.length - 1) return { type: 'anything' };
    return [{ type: 'directories' }, { type: 'anything' }, literal('/')];
  });
  return [...steps, { type: 'end' }];
}

function characterClass(token: string, pattern: string): Step {
  try {
    const expression = new RegExp(token);
    return { type: 'character', accepts: (character) => expression.test(character) };
  } catch (cause) {
    throw new ShoalError('invalid-request', msg('build-source.ignore-invalid', { pattern }), { cause });
  }
}
