import { ShoalError } from '../../../protocol/errors.ts';
import { findMessage } from '../../../protocol/messages/find-message.ts';
import { fromDetail, type Message, msg, verbatim } from '../../../protocol/messages/message.ts';
import type { LogEntry } from '../../../protocol/schemas/inspection/logs.ts';
import type { Run } from '../../../protocol/schemas/workloads/run.ts';
import { withoutRepeats } from '../../../protocol/workloads/crash-loop.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import { maskOutput } from './known-values.ts';
import type { StackStep } from './stack-step.ts';

const LOG_OPTIONS = { follow: false, tail: 20 };
const OUTPUT_LENGTH = 2_000;

type Logs = AsyncIterable<readonly LogEntry[]>;

/** Returns the error of a failed job, with its last output. */
export async function jobFailure({ deps, stack, signal }: StackStep, job: Run): Promise<ShoalError> {
  const reason = job.detail === undefined ? verbatim(job.state) : fromDetail({ ...job, detail: job.detail });
  const output = await readOutput(() => deps.platform.runLogs(job, LOG_OPTIONS, signal));
  return new ShoalError('container-exited', maskOutput(deps, stack, joined(reason, output)));
}

/** Adds the last output of the container that a failure names. A rollout can give up before the host has reported that output. */
export async function withLastOutput(
  { deps, stack, signal }: Pick<StackStep, 'deps' | 'stack' | 'signal'>,
  app: string,
  failure: ShoalError,
): Promise<ShoalError> {
  const { platform } = deps;
  const { code, codedMessage, message } = failure;
  if (!code.startsWith('container-')) return failure;
  if (findMessage(codedMessage, 'runtime.with-last-output'))
    return new ShoalError(code, maskOutput(deps, stack, codedMessage));
  const isNamed = ({ container }: LogEntry) => message.includes(container);
  const output =
    (await readOutput(() => platform.logs({ stack, app }, LOG_OPTIONS, signal), isNamed)) ||
    (await readOutput(() => platform.previousLogs({ stack, app }, LOG_OPTIONS, signal), isNamed));
  return new ShoalError(code, maskOutput(deps, stack, joined(codedMessage, output)));
}

/** Shows the latest crash of an app's new containers in its step, with their last output. Call `check` while the step waits for the app. */
export function showCrashes(step: StackStep, app: string, operationId: string | undefined) {
  const { deps, stack, signal, scope } = step;
  let shownAt = '';
  let isReading = false;
  let isStopped = false;
  const show = async (name: string, reason: Message) => {
    isReading = true;
    const isOwn = ({ container }: LogEntry) => container === name;
    const output = await readOutput(() => deps.platform.logs({ stack, app }, LOG_OPTIONS, signal), isOwn);
    const status = joined(msg('stacks.restarting', { name, reason }), output);
    if (!isStopped && !signal.aborted) scope.progress({ status: maskOutput(deps, stack, status) });
    isReading = false;
  };
  return {
    check(): void {
      const { name = '', lastCrash } =
        deps.view
          .containersOf(stack, app)
          .find((each) => each.operationId === operationId && (each.lastCrash?.at ?? '') > shownAt) ?? {};
      if (lastCrash === undefined || isReading) return;
      shownAt = lastCrash.at;
      void failureOf(show(name, fromDetail(lastCrash)));
    },
    stop(): void {
      isStopped = true;
    },
  };
}

const joined = (reason: Message, output: string): Message =>
  output === '' ? reason : msg('common.lines', { lines: [reason, msg('stacks.last-output', { output })] });

/** Returns the end of a text. It starts with a whole word, because the rest of a secret could not be masked. */
export const lastLines = (text: string): string =>
  text.length > OUTPUT_LENGTH ? text.slice(-OUTPUT_LENGTH).replace(/^\S+/, '') : text;

/** Returns the end of the selected lines, or an empty string if the logs cannot be read. */
export async function readOutput(
  open: () => Logs | Promise<Logs>,
  isWanted = (_entry: LogEntry) => true,
): Promise<string> {
  let output = '';
  const read = async () => {
    for await (const entries of await open())
      for (const entry of entries)
        if ('text' in entry && isWanted(entry)) output = lastLines(`${output}\n${entry.text}`);
  };
  await failureOf(read());
  return withoutRepeats(output);
}
