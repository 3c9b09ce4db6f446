import { commandOf } from '../../../protocol/health/actions.ts';
import type { HealthProblem } from '../../../protocol/schemas/health/health-problem.ts';
import type { Api } from '../client/api.ts';
import { ignoreRefusal } from '../ignore-refusal.ts';
import type { Session } from '../session.ts';
import { count, formatAge, printableLine } from './format.ts';
import type { Paint } from './paint.ts';

const EFFECTS_SHOWN = 10;
const INDENT = ' '.repeat('critical  '.length);
const tones = { critical: 'bad', warning: 'busy', info: 'dim' } as const;

/** Lists the problems that the user may see. */
export const fetchProblems = async (
  api: Api,
  query: Partial<Record<'stack' | 'app' | 'host', string | undefined>> = {},
) => (await api.list('listProblems', { query }).catch(ignoreRefusal)) ?? [];

/** Lays out problems in the same way for every command. Each is followed by an empty line. */
export function problemLines(problems: readonly HealthProblem[], paint: Paint): string[] {
  return problems.flatMap((problem) => {
    const { severity, kind, detail, since, evidence, effects, outcome, advice, next, lastResort, silencedUntil } =
      problem;
    const [title = '', ...rest] = detail.split('\n');
    const more = effects.length - EFFECTS_SHOWN;
    const lines = [
      ...[...rest, ...(evidence?.detail.split('\n') ?? [])].map((line) => `| ${line}`),
      ...effects.slice(0, EFFECTS_SHOWN).map((effect) => `effect: ${effect.detail}`),
      ...(more > 0 ? [`and ${count(more, 'more effect')}`] : []),
      ...(outcome ? [`now: ${outcome.detail}`] : []),
      ...(advice ? [`fix: ${advice.detail}`] : []),
      `next: ${commandOf(next)}`,
      ...(lastResort ? [`last resort: ${lastResort.detail.replace(/\.$/, '')}: ${commandOf(lastResort.action)}`] : []),
    ];
    const facts = `(${kind}, ${formatAge(since, Date.now())} ago${silencedUntil ? `, silenced until ${silencedUntil}` : ''})`;
    return [
      `${paint(tones[severity], severity.padEnd(INDENT.length))}${printableLine(title)} ${paint('dim', facts)}`,
      ...lines.map((line) => INDENT + printableLine(line)),
      '',
    ];
  });
}

/** Prints a list of problems as the result of a command. */
export function printProblems(session: Session, problems: readonly HealthProblem[]): void {
  if (session.options.json === true) session.json(problems);
  else session.lines(problems.length === 0 ? ['no problems'] : problemLines(problems, session.paint).slice(0, -1));
}
