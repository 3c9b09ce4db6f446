import { exitCodes } from '../../protocol/errors.ts';
import { LogPosition } from '../../protocol/inspection/log-position.ts';
import type { LogEntry } from '../../protocol/schemas/inspection/logs.ts';
import type { Run } from '../../protocol/schemas/workloads/run.ts';
import { isActive } from '../../protocol/workloads/run-state.ts';
import { CliError } from './cli-error.ts';
import type { Api } from './client/api.ts';
import { reconnecting } from './client/reconnect.ts';
import type { Session } from './session.ts';
import { printableLine, printableLog } from './view/format.ts';

/** The exit codes of timeout(1), and of `docker run` when the container did not run. */
const EXIT_TIMED_OUT = 124;
const EXIT_NO_RESULT = 125;
/** A run that has shown nothing for this long gets a line that says what it is waiting for. */
const EXPLAIN_WAIT_MS = 3_000;

export const paramsOf = ({ stack, app, id }: Run) => ({ stack, app, run: id });

/** Fetches one run. @throws CliError if it does not exist */
export async function readRun(api: Api, query: ReturnType<typeof paramsOf>): Promise<Run> {
  const [run] = await api.list('listRuns', { query });
  if (run !== undefined) return run;
  const job = `${query.stack}/${query.app}`;
  throw new CliError(exitCodes.notFound, `run ${query.run} of ${job} not found`, { next: `shoal job ls ${job}` });
}

/** Prints a line of a run's output to the stream that the container wrote it to. Escapes are removed only for a terminal. */
export async function printOutput(session: Session, entry: LogEntry): Promise<void> {
  const { out, err } = session.io;
  if (session.options.json === true) session.jsonLine(entry);
  else if (entry.type === 'missing') err.write(`${printableLine(`output unavailable: ${entry.detail}`)}\n`);
  else {
    const stream = entry.stream === 'stderr' ? err : out;
    stream.write(`${stream.isTty ? printableLog(entry.text, session.hasColor) : entry.text}\n`);
    if (entry.isCut === true) session.info('the previous line was truncated');
  }
  await Promise.all([out.whenWritable?.(), err.whenWritable?.()]);
}

/**
 * Waits for a run to finish, and returns it. If the stream breaks, it resumes on any member without repeating lines.
 *
 * @param hasOutput false to discard the output
 * @param container the sidecar or init container whose output is shown instead of the main container's
 */
export async function followRun(
  session: Session,
  api: Api,
  run: Run,
  hasOutput = true,
  container?: string,
): Promise<Run> {
  const params = paramsOf(run);
  const position = new LogPosition();
  const open = () => {
    const query = { follow: true, container, since: position.resume(Date.now()), tail: hasOutput ? undefined : 0 };
    return api.stream('readRunLogs', { params, query });
  };
  const explaining = setTimeout(() => void explainWait(session, api, run).catch(() => {}), EXPLAIN_WAIT_MS);
  try {
    for await (const { event, data: entry } of reconnecting(open, session.signal)) {
      if (event === 'end') {
        const latest = await readRun(api, params);
        if (!isActive(latest)) return latest;
      } else if ((entry.type === 'missing' || position.take(entry, Date.now())) && hasOutput) {
        await printOutput(session, entry);
      }
    }
  } finally {
    clearTimeout(explaining);
  }
  throw new CliError(exitCodes.unreachable, `lost contact with run ${run.id}; it may still be running`, {
    next: `shoal job show --wait ${run.stack}/${run.app} ${run.id}`,
  });
}

async function explainWait(session: Session, api: Api, run: Run): Promise<void> {
  const { state, attempts, detail } = await readRun(api, paramsOf(run));
  const attempt = attempts.at(-1);
  if (state !== 'pending' || attempt?.outcome !== undefined) return;
  if (attempt === undefined) return session.info(printableLine(`waiting for a host${detail ? `: ${detail}` : ''}`));
  const container = await api.call('getContainer', { params: { container: attempt.containerId } });
  session.info(printableLine(`waiting for ${container.image} on ${attempt.hostName}: ${container.phase}`));
}

/** Sets the exit code for a finished run. @throws CliError unless the container exited on its own */
export function reportRun(session: Session, run: Run): void {
  if (session.options.json === true) session.jsonLine(run);
  if (run.state === 'succeeded') return;
  const job = `${run.stack}/${run.app}`;
  const tries = run.attempts.length > 1 ? ` after ${run.attempts.length} attempts` : '';
  const text = `run ${run.id} of ${job} did not succeed${tries}: ${run.detail ?? run.state}`;
  if (run.state === 'failed' && run.exitCode !== undefined && run.exitCode > 0 && run.exitCode <= 255) {
    session.info(printableLine(text));
    session.exitCode = run.exitCode;
    return;
  }
  const codes: Partial<Record<Run['state'], number>> = {
    'timed-out': EXIT_TIMED_OUT,
    cancelled: exitCodes.interrupted,
  };
  throw new CliError(codes[run.state] ?? EXIT_NO_RESULT, text, { next: `shoal job show ${job} ${run.id}` });
}
