import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { type Instruction, unreadable, wordsOf } from './parse-dockerfile.ts';

const STAGES_MAX = 128;
const VALUE_LENGTH_MAX = 4_096;
const EXPANSION = /'([^']*)'|"|\$(\w+)|\$\{(\w+)(?:(:?)([-+?])((?:[^{}]|\{\w+\})*))?\}/g;

export interface Stage {
  readonly from: Instruction;
  /** An image or an earlier stage, with build arguments expanded. */
  readonly base: string;
  readonly platform: string | undefined;
  /** In lower case. */
  readonly name: string | undefined;
  readonly steps: Instruction[];
}

/**
 * Splits a Dockerfile into the `ARG` instructions at its start, and its stages.
 *
 * @param platform the host's, such as `linux/amd64`
 * @throws ShoalError invalid-request
 */
export function stagesOf(
  instructions: readonly Instruction[],
  args: Readonly<Record<string, string>>,
  platform: string,
) {
  const [OS = '', ARCH = ''] = platform.split('/');
  const values = new Map<string, string>();
  for (const [name, value] of Object.entries({ PLATFORM: platform, OS, ARCH }))
    values.set(`BUILD${name}`, value).set(`TARGET${name}`, value);
  const globals: Instruction[] = [];
  const stages: Stage[] = [];
  for (const instruction of instructions) {
    if (instruction.keyword === 'FROM') stages.push(stageOf(instruction, values));
    else if (stages.length > 0) stages.at(-1)?.steps.push(instruction);
    else {
      declare(instruction, args, values);
      globals.push(instruction);
    }
  }
  if (stages.length === 0 || stages.length > STAGES_MAX)
    throw new ShoalError('invalid-request', msg('builder.stage-count', { max: STAGES_MAX }));
  return { globals, stages };
}

function declare(instruction: Instruction, args: Readonly<Record<string, string>>, values: Map<string, string>): void {
  if (instruction.keyword !== 'ARG') throw unreadable(instruction);
  for (const word of wordsOf(instruction.text)) {
    const [name = '', fallback] = word.split(/=(.*)/s);
    const value = Object.hasOwn(args, name) ? args[name] : fallback && expand(fallback, values);
    if (value !== undefined) values.set(name, value);
  }
}

function stageOf(from: Instruction, values: ReadonlyMap<string, string>): Stage {
  const [, base, name] = /^(\S+)(?:\s+as\s+([a-z][\w.-]*))?$/i.exec(from.text) ?? [];
  if (base === undefined || from.flags.some((flag) => !flag.startsWith('--platform='))) throw unreadable(from);
  const platform = expand(from.flags[0]?.slice('--platform='.length) ?? '', values) || undefined;
  return { from, base: expand(base, values), platform, name: name?.toLowerCase(), steps: [] };
}

/** Expands variables, with the modifiers `-`, `+` and `?`, and removes quotes. */
function expand(text: string, values: ReadonlyMap<string, string>): string {
  const replace = (_: string, ...[quoted, bare, braced, colon, modifier, word = '']: (string | undefined)[]) => {
    const value = quoted ?? values.get(bare ?? braced ?? '');
    const isSet = value !== undefined && (colon !== ':' || value !== '');
    if (modifier === '+') return isSet ? expand(word, values) : '';
    return modifier === '-' && !isSet ? expand(word, values) : (value ?? '');
  };
  return text.slice(0, VALUE_LENGTH_MAX).replace(EXPANSION, replace).slice(0, VALUE_LENGTH_MAX);
}
