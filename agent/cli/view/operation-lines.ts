import { holdOf, stepRows } from '../../../protocol/foundation/step-rows.ts';
import type { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import type { Step } from '../../../protocol/schemas/foundation/operation-step.ts';
import { operationTitle } from './operation-frame.ts';
import { hostsOf, noteLines, stepText, subjectText, wordOf } from './operation-text.ts';
import { quarter } from './progress.ts';

/** Converts an operation's updates to plain lines, one per change, for pipes and CI logs. */
export class OperationLines {
  readonly #last = new Map<string, { readonly state: string; readonly text: string }>();
  #hasTitle = false;

  /** Returns the lines for what has changed since the previous call. */
  next(operation: Operation): string[] {
    const lines = this.#hasTitle ? [] : [`${operationTitle(operation)}  ${operation.id}`];
    this.#hasTitle = true;
    for (const { of, state, text } of linesOf(operation)) {
      const last = this.#last.get(of);
      if (last?.state === state) continue;
      this.#last.set(of, { state, text });
      if (last?.text !== text) lines.push(text);
    }
    return lines;
  }
}

/** Returns the line of each step and note. A line is printed again when its `state` changes. */
function linesOf(operation: Operation): { readonly of: string; readonly state: string; readonly text: string }[] {
  const rows = stepRows(operation);
  const notes = noteLines(operation, rows, subjectText);
  const steps = rows.filter(hasLine).map((row) => {
    const hold = row.child && holdOf(row.child, rows);
    const step = hold ? { ...row, state: 'waiting' as const, detail: subjectText(hold) } : row;
    return { of: row.key, state: stateKey(step), text: stepText(step) };
  });
  return [...notes.map((text, index) => ({ of: `note ${index}`, state: text, text })), ...steps];
}

/** A step that was only planned has none. */
const hasLine = ({ state, phase, since }: Step): boolean =>
  phase !== undefined || (state !== 'pending' && (state !== 'skipped' || since !== undefined));

/** Returns a key that changes with the step, with each quarter of a transfer, and with what it does or waits for. */
function stateKey(step: Step): string {
  const { state, attempt, detail = '', codedDetail, bytes = 0, totalBytes = 0 } = step;
  // Sizes and counts change every few seconds. The digits of names such as h2, and of ports, do count.
  const what = state === 'waiting' ? detail.replace(/[\d.]+ ?([KMGT]i?B?|B)\b/g, '') : (codedDetail?.code ?? detail);
  return [state, wordOf(step), hostsOf(step), attempt, quarter({ bytes, totalBytes }), what].join(' ');
}
