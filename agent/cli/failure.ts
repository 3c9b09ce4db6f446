import { type ErrorCode, errors, exitCodes, isErrorCode } from '../../protocol/errors.ts';
import type { Problem } from '../../protocol/schemas/common.ts';

interface FailureOptions extends Partial<Pick<CliFailure, 'lines' | 'next' | 'problem'>> {
  readonly cause?: unknown;
}

/** Ends a command with an exit code: what is wrong, the lines that explain it, and the command to try next. */
export class CliFailure extends Error {
  readonly exitCode: number;
  /** Further lines, printed below the message. */
  readonly lines: readonly string[];
  /** A command or a sentence; empty when there is nothing sensible to try. */
  readonly next: string;
  /** What --json prints, where the API has a code for it. */
  readonly problem: Problem | undefined;

  constructor(exitCode: number, message: string, options: FailureOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = 'CliFailure';
    this.exitCode = exitCode;
    this.lines = options.lines ?? [];
    this.next = options.next ?? '';
    this.problem = options.problem;
  }
}

/** The person typed something that cannot be meant. */
export const usage = (message: string, next = '') => new CliFailure(exitCodes.usage, message, { next });

/** An answer of the API that says no. `problem.code` is checked by callers, never the text. */
export class ApiFailure extends CliFailure {
  override readonly problem: Problem;

  /** @param path what was asked for */
  constructor(problem: Problem, path = '') {
    const fields = (problem.errors ?? [])
      .filter((fault) => !problem.detail.includes(fault.detail))
      .map((fault) => `${fault.pointer || '/'}: ${fault.detail}`);
    super(exitCodeOf(problem.code, problem.status), problemSentence(problem), {
      lines: fields,
      next: lookAround(problem, path) ?? nextStep(problem.code),
    });
    this.name = 'ApiFailure';
    this.problem = problem;
  }
}

export const hasCode = (error: unknown, code: ErrorCode): boolean =>
  error instanceof ApiFailure && error.problem.code === code;

/** The same failure with a better next step, when it is of that code. */
export const withNext = (error: unknown, code: ErrorCode, next: string): unknown =>
  error instanceof ApiFailure && error.problem.code === code
    ? new CliFailure(error.exitCode, error.message, { lines: error.lines, next, problem: error.problem, cause: error })
    : error;

/** `title: detail`, without saying the same twice. */
export function problemSentence(problem: Pick<Problem, 'title' | 'detail'>): string {
  return problem.detail === '' || problem.detail === problem.title
    ? problem.title
    : `${problem.title}: ${problem.detail}`;
}

/** An agent of a later version may know codes that this table does not; its HTTP status decides then. */
export function exitCodeOf(code: string, status = 0): number {
  if (isErrorCode(code)) return errors[code].exit;
  if (status === 401 || status === 403) return exitCodes.denied;
  if (status === 404) return exitCodes.notFound;
  if (status === 409 || status === 412) return exitCodes.conflict;
  return exitCodes.failed;
}

const NEXT: Partial<Record<ErrorCode, string>> = {
  'invalid-request': 'mend what it names; --help tells what the command takes',
  unauthenticated: 'give a valid token: --token-file FILE, SHOAL_TOKEN_FILE, or shoal context add',
  forbidden: 'use a token with more rights: --token-file FILE',
  'in-progress': 'shoal op ls   (wait for the running operation, or cancel it)',
  'precondition-failed': 'look at it again and repeat the command',
  timeout: 'see whether it was done (shoal event ls), then repeat the command',
  evicted: 'to use that machine again, there: install.sh uninstall --purge, then join anew',
  'token-invalid': 'make another one on a member: shoal token create --out FILE',
  'rate-limited': 'wait a moment and repeat the command',
  'host-unreachable': 'shoal host ls',
  'engine-unavailable': 'look at the Docker engine of that host: systemctl status docker',
  'not-ready': 'ask another member with --api URL, or repeat in a few seconds',
  'not-replicated': 'shoal host ls   (a second member must be reachable), then repeat the command',
  'not-stored': 'make room on that disk, or ask another member with --api URL',
  'quota-exceeded':
    'shoal namespace ls   (then remove images, or raise it: shoal namespace set NAMESPACE --quota SIZE)',
  'catalog-full':
    'shoal image ls   (then remove images, or let a rule do it: shoal image set REPOSITORY --keep-last N)',
  'upstream-denied': 'shoal upstream set HOST --username USER --password-file FILE',
  'upstream-unavailable': 'shoal upstream ls   (or repeat the command in a while)',
  internal: 'repeat the command; the log of the agent has the reason',
};

export const nextStep = (code: string): string => (isErrorCode(code) ? (NEXT[code] ?? '') : '');

/** What lists the things of a kind, by their name in paths of the API. */
const LISTS: Readonly<Record<string, string>> = {
  groups: 'shoal group ls',
  apps: 'shoal app ls',
  versions: 'shoal version ls GROUP/APP',
  containers: 'shoal ps',
  operations: 'shoal op ls --all',
  hosts: 'shoal host ls',
  members: 'shoal member ls',
  clusters: 'shoal cluster ls',
  images: 'shoal image ls',
  repositories: 'shoal image ls',
  upstreams: 'shoal upstream ls',
  recordings: 'shoal recording ls',
  'log-forwards': 'shoal log-forward ls',
  tokens: 'shoal token ls',
  credentials: 'shoal credential ls',
};

/** What to do with the list of what is there. */
const AFTER_LOOK: Partial<Record<string, string>> = {
  'not-found': '',
  'already-exists': '   (then choose another name)',
  conflict: '   (how it is now)',
};

/** The list in which people see what is there: of what the problem points at, else of the last kind that the path names. */
function lookAround({ code, errors: fieldErrors = [] }: Problem, path: string): string | undefined {
  const what = AFTER_LOOK[code];
  // '/cluster' points at one of 'clusters'; '/v1/groups/shop/apps/web' has a kind in every second place.
  const pointed = fieldErrors.map(({ pointer }) => (pointer.split('/')[1] ?? '').replace(/s?$/, 's'));
  const named = path.split(/[/?]/).filter((_, at) => at % 2 === 0);
  // The name of another registry is its host.
  const kind = [...(named.includes('upstreams') ? [] : pointed), ...named.reverse()].find((word) =>
    Object.hasOwn(LISTS, word),
  );
  return what === undefined || kind === undefined ? undefined : `${LISTS[kind]}${what}`;
}
