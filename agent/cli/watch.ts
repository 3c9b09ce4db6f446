import { exitCodes } from '../../protocol/errors.ts';
import { type AppOperation, isAppOperation, type Operation } from '../../protocol/schemas/operation.ts';
import { type Api, route } from './client/api.ts';
import { reconnecting } from './client/reconnect.ts';
import { CliFailure, exitCodeOf, nextStep, problemSentence } from './failure.ts';
import type { Session } from './session.ts';
import { hostNames, refusalLines } from './view/decision.ts';
import { printableLine } from './view/format.ts';
import { LiveArea } from './view/live-area.ts';
import { operationFrame, operationTitle } from './view/operation-frame.ts';
import { OperationLines } from './view/operation-lines.ts';

export interface WatchOptions {
  /**
   * Also until a rollout is where it was asked to wait, such as after its canaries; `anew`: it was let go on, which the first thing
   * told may not know yet.
   */
  readonly untilHeld?: 'now' | 'anew' | undefined;
  /** People asked for its end: then that is no failure. */
  readonly isCalledOff?: boolean | undefined;
}

/** The clock in the live view moves this often. Milliseconds. */
const TICK_MS = 1_000;

/**
 * Follows an operation until it ends, showing each change. Ctrl-C and --timeout leave the operation running.
 *
 * @throws CliFailure with the exit code of the operation's problem, 7 after --timeout, 130 after Ctrl-C
 */
export async function watchOperation(
  session: Session,
  id: string,
  { untilHeld, isCalledOff }: WatchOptions = {},
): Promise<Operation> {
  const api = await session.api();
  const display = chooseDisplay(session);
  const again = `shoal op watch ${id}`;
  let isInterrupted = false;
  const release = session.outside.onInterrupt(() => {
    isInterrupted = true;
    session.end();
  });
  try {
    const last = await follow(api, id, display.show, { signal: session.signal, untilHeld });
    display.end();
    return concluded(session, last, isCalledOff);
  } catch (error) {
    display.end();
    if (isInterrupted) {
      throw new CliFailure(exitCodes.interrupted, `no longer watching; operation ${id} continues`, { next: again });
    }
    if (session.isLate) {
      throw new CliFailure(exitCodes.timedOut, `operation ${id} has not ended in time; it continues`, { next: again });
    }
    throw error;
  } finally {
    release();
  }
}

/** Reads the operation's events, from another member when one goes away, until it has ended. */
async function follow(
  api: Api,
  id: string,
  show: (operation: Operation) => void,
  { signal, untilHeld }: Pick<WatchOptions, 'untilHeld'> & { readonly signal: AbortSignal },
): Promise<Operation> {
  let mayBeHeld = untilHeld === 'now';
  for await (const message of reconnecting(() => api.stream(route`/v1/operations/${id}/events`), signal)) {
    if (message.event === 'end') break;
    if (message.event !== 'operation') continue;
    const operation = JSON.parse(message.data) as Operation;
    show(operation);
    if (operation.state !== 'running') return operation;
    if (mayBeHeld && isHeld(operation)) return operation;
    mayBeHeld ||= untilHeld === 'anew' && !isHeld(operation);
  }
  throw new CliFailure(exitCodes.unreachable, `nobody tells how operation ${id} goes on; it may continue`, {
    next: `shoal op watch ${id}`,
  });
}

const isHeld = (operation: Operation): boolean => isAppOperation(operation) && operation.rollout?.phase === 'holding';

interface Display {
  readonly show: (operation: Operation) => void;
  readonly end: () => void;
}

function chooseDisplay(session: Session): Display {
  const { outside, options } = session;
  if (options.json === true) return { show: (operation) => session.jsonLine(operation), end: () => {} };
  if (options.quiet === true) return { show: () => {}, end: () => {} };
  if (outside.out.isTty && outside.env.TERM !== 'dumb') return liveDisplay(session);
  const lines = new OperationLines();
  return { show: (operation) => session.lines(lines.next(operation)), end: () => {} };
}

function liveDisplay(session: Session): Display {
  const area = new LiveArea(session.outside.out);
  const { env } = session.outside;
  const isUnicode = /utf-?8/i.test(env.LC_ALL || env.LC_CTYPE || env.LANG || '');
  let shown: Operation | undefined;
  const redraw = () => {
    if (shown === undefined) return;
    area.draw(operationFrame(shown, { nowMs: Date.now(), height: area.height, paint: session.paint, isUnicode }));
  };
  const clock = setInterval(redraw, TICK_MS);
  return {
    show: (operation) => {
      shown = operation;
      redraw();
    },
    end: () => {
      clearInterval(clock);
      redraw();
      area.release();
    },
  };
}

/** Says how it ended, if it did; a failure is thrown with what explains it. */
function concluded(session: Session, operation: Operation, isCalledOff = false): Operation {
  if (operation.state === 'running') return operation;
  if (operation.state === 'succeeded') {
    session.say(session.paint('good', `${operationTitle(operation)}: done`));
    return operation;
  }
  if (isCalledOff && operation.problem?.code === 'cancelled') {
    session.say(session.paint('good', `${operationTitle(operation)}: ${operation.problem.detail}`));
    return operation;
  }
  throw operationFailure(session, operation);
}

/** The failure of an ended operation: its problem, what failed where, the last round's refusals, the next step. */
export function operationFailure(session: Session, operation: Operation): CliFailure {
  const problem = operation.problem ?? {
    code: operation.state === 'cancelled' ? 'cancelled' : 'internal',
    title: operation.state === 'cancelled' ? 'Cancelled' : 'The operation failed',
    detail: '',
  };
  const what = `${operationTitle(operation)} ${operation.state}: ${problemSentence(problem)}`;
  // What came too late has ended all the same: nothing goes on.
  const exitCode = problem.code === 'timeout' ? exitCodes.failed : exitCodeOf(problem.code);
  if (!isAppOperation(operation)) {
    // The problem names the hosts.
    return new CliFailure(exitCode, what, { next: `shoal op show ${operation.id}` });
  }
  const names = hostNames(operation);
  // The same may have happened several times.
  const failures = new Set(
    operation.failures.map(
      (failure) =>
        `replica ${failure.replica} on ${names.get(failure.hostId) ?? failure.hostId}: ${failure.code}: ${printableLine(failure.detail)}`,
    ),
  );
  const refusals = operation.decisions.at(-1)?.refusals ?? [];
  const explained = problem.code === 'unplaceable' && refusals.length > 0 ? refusalLines(refusals, session.paint) : [];
  const lines = [...failures, ...explained];
  return new CliFailure(exitCode, what, { lines, next: adviceFor(problem.code, operation) });
}

function adviceFor(code: string, operation: AppOperation): string {
  const name = `${operation.group}/${operation.app}`;
  // A version that the operation made is gone with it.
  const version = operation.created?.version === true ? undefined : operation.version;
  switch (code) {
    case 'unplaceable':
      return operation.rollout === undefined
        ? `shoal why ${operation.id}   (then fewer replicas, less --memory, or another host)`
        : `shoal why ${operation.id}   (then room for one more, or old containers that stop first: --max-surge 0 --max-unavailable 1)`;
    case 'image-not-found':
    case 'container-exited':
    case 'container-unhealthy':
    case 'create-failed':
      if (version === undefined) return `mend it and deploy again; told again by: shoal op show ${operation.id}`;
      if (code === 'image-not-found')
        return `mend what the pull failed at, or name another image: shoal deploy ${name} --from ${version} --image IMAGE`;
      return code === 'create-failed' ? `shoal version show ${name} ${version}` : `shoal logs ${name} --previous`;
    case 'cancelled':
    case 'superseded':
      return `shoal app show ${name}`;
    case 'timeout':
      return `shoal why ${operation.id}`;
    default:
      return nextStep(code) || `shoal why ${operation.id}`;
  }
}
