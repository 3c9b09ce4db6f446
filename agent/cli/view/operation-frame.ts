import type { Hold, StepRow } from '../../../protocol/foundation/step-rows.ts';
import { holdOf, mostUrgent, stepRows, urgentFirst } from '../../../protocol/foundation/step-rows.ts';
import { findMessage } from '../../../protocol/messages/find-message.ts';
import { isMoveOperation, type Operation } from '../../../protocol/schemas/foundation/operation.ts';
import type { Step } from '../../../protocol/schemas/foundation/operation-step.ts';
import { formatDuration } from '../../../protocol/units.ts';
import { formatAge, printableLine } from './format.ts';
import { amountOf, hostsOf, noteLines, stepText, subjectText, titleOfStep, wordOf } from './operation-text.ts';
import type { Paint, Tone } from './paint.ts';
import { bar } from './progress.ts';

/** The inputs of a frame of the live view, other than the operation. */
export interface FrameContext {
  readonly nowMs: number;
  /** The number of lines available. */
  readonly height: number;
  readonly paint: Paint;
  readonly isUnicode: boolean;
}

const OUTPUT_LINES = 8;

const LOOKS: Readonly<Record<Step['state'], readonly [tone: Tone, unicode: string, ascii: string]>> = {
  pending: ['plain', '·', '.'],
  running: ['busy', '◑', '~'],
  waiting: ['busy', '○', 'o'],
  done: ['good', '●', '*'],
  skipped: ['dim', '–', '-'],
  failed: ['bad', '✗', 'x'],
  cancelled: ['dim', '–', '-'],
  interrupted: ['dim', '–', '-'],
};

/** Returns a title such as `deploy shop/web v3, 5 replicas in default`. */
export const operationTitle = ({ title }: Operation): string => printableLine(title.detail);

/** Renders one frame of the live view of any operation: a title, one line per step, and a summary. */
export function operationFrame(operation: Operation, context: FrameContext): string[] {
  const { paint, nowMs, height } = context;
  const age = formatAge(operation.createdAt, Date.parse(operation.finishedAt ?? '') || nowMs);
  const rows = stepRows(operation);
  const notesBeside = (steps: readonly StepRow[]) => noteLines(operation, steps, (hold) => holdText(hold, nowMs));
  const output = outputLines(rows);
  const shown = mostUrgent(rows, Math.max(1, height - 3 - notesBeside([]).length - output.length));
  return [
    `${paint('strong', operationTitle(operation))}  ${paint('dim', `${operation.id}  ${age}`)}`,
    ...rowLines(shown, context),
    ...[...notesBeside(shown), ...output].map((line) => `  ${paint('dim', line)}`),
    ...(shown.length < rows.length ? [paint('dim', `  and ${rows.length - shown.length} more`)] : []),
    `${operation.done}/${operation.total} done${summary(operation)}`,
  ];
}

/** Returns the end of the output that a step under way quotes. Its own row has room only for the start. */
function outputLines(rows: readonly StepRow[]): string[] {
  for (const row of rows.filter(({ state }) => state === 'running' || state === 'waiting')) {
    const output = findMessage(row.codedDetail, 'stacks.last-output', 'runtime.with-last-output')?.params.output;
    if (typeof output !== 'string') continue;
    const lines = output.trim().split('\n').slice(-OUTPUT_LINES);
    return [`${titleOfStep(row)}, last output:`, ...lines.map((line) => `  ${printableLine(line)}`)];
  }
  return [];
}

function rowLines(rows: readonly StepRow[], context: FrameContext): string[] {
  const titleOf = (row: StepRow) => '  '.repeat(row.depth) + titleOfStep(row);
  const [titleWidth = 0, hostWidth = 0, wordWidth = 0] = [titleOf, hostsOf, wordOf].map((cell) =>
    Math.max(0, ...rows.map((row) => cell(row).length)),
  );
  return rows.map((row, index) => {
    const [tone, unicode, ascii] = LOOKS[row.state];
    const inner = (rows[index + 1]?.depth ?? 0) > row.depth ? rows.slice(index + 1) : undefined;
    const cells = [
      titleOf(row).padEnd(titleWidth),
      hostsOf(row).padEnd(hostWidth),
      context.paint(tone, `${context.isUnicode ? unicode : ascii} ${wordOf(row).padEnd(wordWidth)}`),
      progressOf(row, context),
      ...remarksOf(row, inner, context).map((remark) => context.paint('dim', remark)),
    ];
    return `  ${cells.filter(Boolean).join('  ')}`.trimEnd();
  });
}

function progressOf(row: StepRow, { isUnicode }: FrameContext): string {
  const { child, state, bytes = 0, totalBytes = 0 } = row;
  if (child !== undefined && child.total > 1) return `${child.done}/${child.total}`;
  const hasBar = state === 'running' && totalBytes > 0;
  return (hasBar ? `${bar({ bytes, totalBytes }, isUnicode)} ` : '') + amountOf(row);
}

/** @param inner the rows from its first inner one on, if that is shown. Otherwise the row itself says what its child is doing. */
function remarksOf(row: StepRow, inner: readonly StepRow[] | undefined, { nowMs, height }: FrameContext): string[] {
  const { child, state, attempt, detail, operationIds = [] } = row;
  const hold = child && holdOf(child, inner ?? []);
  const busy = inner || hold ? undefined : child?.steps.findLast((step) => step.state === 'running');
  return [
    attempt && `attempt ${attempt}`,
    detail && (state === 'waiting' ? holdText({ ...row, detail }, nowMs) : printableLine(detail)),
    hold && holdText(hold, nowMs),
    busy && stepText(busy),
    // `op show` has no limit on its lines, and names the children so that users can look at them.
    !Number.isFinite(height) && operationIds.join(' '),
  ].flatMap((remark) => remark || []);
}

/** Says for what something waits, for how long it has, and how long it may go on. */
export function holdText(hold: Hold, nowMs: number): string {
  const { since, until } = hold;
  const leftMs = Date.parse(until ?? '') - nowMs;
  const times = [since && `for ${formatAge(since, nowMs)}`, leftMs > 0 && `at most ${formatDuration(leftMs)} more`];
  return subjectText(hold) + (times.some(Boolean) ? ` (${times.filter(Boolean).join(', ')})` : '');
}

/** Counts the same steps as `done` and `total`, which leave out undo steps, and the volumes and images of a drain. */
function summary(operation: Operation): string {
  const isCounted = ({ phase, isUndo }: Step) => (isMoveOperation(operation) ? phase !== undefined : !isUndo);
  const own = operation.steps.filter((step) => step.depth === 0 && isCounted(step));
  const sorted = own.sort((a, b) => urgentFirst.indexOf(a.state) - urgentFirst.indexOf(b.state));
  const parts = [...Map.groupBy(sorted, wordOf)].map(([word, { length }]) => `${length} ${word}`);
  return parts.length < 2 ? '' : `: ${parts.join(', ')}`;
}
