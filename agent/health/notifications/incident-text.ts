import { commandOf } from '../../../protocol/health/actions.ts';
import { formatMessage } from '../../../protocol/messages/message.ts';
import { evidenceOf, stepOf } from '../problems/presenter.ts';
import type { FoundProblem } from '../problems/problem-list.ts';
import { MESSAGE_LENGTH } from './delivery/core/messages.ts';

const EFFECTS_SHOWN = 3;
const EVIDENCE_LENGTH_MIN = 200;

/** Evidence names the error at its start, and has the last output at its end. */
function shorten(text: string, length: number): string {
  const half = Math.floor(length / 2) - 2;
  return text.length > length ? `${text.slice(0, half)} … ${text.slice(-half)}` : text;
}

/** An app's output must not look like a paragraph of Shoal's. */
const quote = (text: string): string => text.replace(/\n+/g, '\n> ');

/** Writes a problem as paragraphs: what has happened, the evidence, what runs now, and what to do. */
export function incidentText(problem: FoundProblem, effects: readonly FoundProblem[]): string {
  const { message, outcome, lastResort } = problem;
  const all = [problem, ...effects];
  const { advice, next } = stepOf(problem, all);
  const now = [...effects.slice(0, EFFECTS_SHOWN).map((effect) => effect.message), ...(outcome ? [outcome] : [])];
  const head = quote(formatMessage(message));
  const tail = [
    now.map((each) => quote(formatMessage(each))).join('\n'),
    `${advice ? `${formatMessage(advice)}.\n` : ''}Next: ${commandOf(next)}`,
    lastResort ? `${formatMessage(lastResort.message)}: ${commandOf(lastResort.action)}` : '',
  ];
  const evidence = evidenceOf(problem, all);
  // A message is cut at its end, so the evidence leaves room for the next step.
  const room = Math.max(EVIDENCE_LENGTH_MIN, MESSAGE_LENGTH - [head, '', ...tail].join('\n\n').length);
  const quoted = evidence ? shorten(`> ${quote(formatMessage(evidence))}`, room) : '';
  return [head, quoted, ...tail].filter(Boolean).join('\n\n');
}
