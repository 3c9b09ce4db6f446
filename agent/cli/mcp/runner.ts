import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { exitCodes } from '../../../protocol/errors.ts';
import type { Restriction } from '../../../protocol/foundation/restriction.ts';
import { CliError, usageError } from '../cli-error.ts';
import type { Io } from '../io.ts';
import { Session } from '../session.ts';

/** What a tool returns. */
export interface Answer {
  /** What the commands have printed. Others may have written parts of it. */
  readonly output: string;
  /** The tool's own advice. */
  readonly next?: string | undefined;
  readonly isError: boolean;
}

/** A command line without the program name, or a function that does what no command does. */
type Step = readonly string[] | ((session: Session) => Promise<void>);

interface Job {
  readonly output: Output;
  readonly exitCode: Promise<number>;
}

/** Most clients give up on a tool after 60 s. */
export const WAIT_MS = 45_000;
/** Covers the builds and the rollout of a deploy. */
const JOB_MS = 3_600_000;
const JOBS_MAX = 4;
/** About 5,000 tokens. */
const ANSWER_LENGTH_MAX = 16_000;
/** A longer answer keeps this much of its start. The rest is its end, which has the newest lines and any error. */
const HEAD_LENGTH = 4_000;
const LINE_LENGTH_MAX = 1_000;

/** Returns `--name=value` for each given value. In this form, no value can become another flag. */
export const flagsOf = (values: Readonly<Record<string, string | number | readonly string[] | undefined>>): string[] =>
  Object.entries(values).flatMap(([name, value]) => [value ?? []].flat().map((each) => `--${name}=${each}`));

/** Returns the flags that make another command use the mesh and the login of a session. */
export const connectionFlagsOf = ({ options: { context, api, tokenFile } }: Session): string[] =>
  flagsOf({ context, api, 'token-file': tokenFile });

/** Collects what commands print, in bounded memory. */
export class Output {
  readonly #edit: (line: string) => string | undefined;
  #lines: string[] = [];
  #length = 0;
  #headLines = 0;
  #omitted = 0;

  /** @param edit changes a line, or drops it */
  constructor(edit = (line: string): string | undefined => line) {
    this.#edit = edit;
  }

  write(text: string): void {
    for (const whole of text
      .replace(/\n$/, '')
      .split('\n')
      .flatMap((line) => this.#edit(line) ?? [])) {
      const line =
        whole.length > LINE_LENGTH_MAX ? `${whole.slice(0, LINE_LENGTH_MAX).toWellFormed()} [truncated]` : whole;
      this.#lines.push(line);
      this.#length += line.length + 1;
      if (this.#length <= HEAD_LENGTH && this.#omitted === 0) this.#headLines++;
      while (this.#length > ANSWER_LENGTH_MAX) {
        this.#length -= this.#lines.splice(this.#headLines, 1).join().length + 1;
        this.#omitted++;
      }
    }
  }

  /** Returns and forgets what was written since the last call. `narrow` says how to get less. */
  take(narrow: string): Pick<Answer, 'output' | 'next'> {
    const lines = this.#lines;
    const omitted = this.#omitted;
    if (omitted > 0) lines.splice(this.#headLines, 0, `[${omitted} lines are left out]`);
    this.#lines = [];
    this.#length = this.#headLines = this.#omitted = 0;
    return { output: lines.join('\n'), next: omitted > 0 ? `the answer was cut; ${narrow}` : undefined };
  }
}

/** Runs the CLI's commands for tools: as a restricted actor, without the environment, and with their output captured. */
export class Runner {
  readonly #session: Session;
  readonly #restriction: Restriction;
  /** The plans and deploys whose end has not been reported, by stack. */
  readonly #jobs = new Map<string, Job>();

  constructor(session: Session, restriction: Restriction) {
    this.#session = session;
    this.#restriction = restriction;
  }

  /** Runs commands in turn, until one fails. `narrow` says how to get a shorter answer. */
  async read(steps: readonly Step[], signal: AbortSignal, narrow: string, output = new Output()): Promise<Answer> {
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(WAIT_MS)]);
    let exitCode = 0;
    for (const step of steps) {
      if (steps.length > 1 && typeof step !== 'function') output.write(`\n# shoal ${step.join(' ')}`);
      exitCode = await this.#run(step, output, deadline);
      if (exitCode !== exitCodes.ok) break;
    }
    const answer = output.take(narrow);
    if (deadline.aborted)
      return { ...answer, next: `there was no answer in time; try again, or ${narrow}`, isError: true };
    if (exitCode === exitCodes.timedOut)
      return { ...answer, next: 'it is still running; call wait again', isError: false };
    return { ...answer, isError: exitCode !== exitCodes.ok };
  }

  /** Starts a plan or a deploy, which goes on if it outlasts the call. @throws CliError if too many are under way */
  async start(stack: string, step: Step, signal: AbortSignal, output = new Output()): Promise<Answer> {
    if (this.#jobs.has(stack) || this.#jobs.size >= JOBS_MAX)
      throw usageError(
        `an earlier call has not ended for: ${[...this.#jobs.keys()].join(', ')}`,
        'call wait with that stack',
      );
    const job = { output, exitCode: this.#run(step, output, AbortSignal.timeout(JOB_MS)) };
    this.#jobs.set(stack, job);
    return this.#report(stack, job, signal);
  }

  /** Waits for what `start` has begun for a stack, if anything. */
  resume(stack: string, signal: AbortSignal): Promise<Answer> | undefined {
    const job = this.#jobs.get(stack);
    return job && this.#report(stack, job, signal);
  }

  async #report(stack: string, job: Job, signal: AbortSignal): Promise<Answer> {
    const exitCode = await Promise.race([job.exitCode, sleep(WAIT_MS, undefined, { signal, ref: false })]);
    const answer = job.output.take('use operation or build_log for details');
    if (exitCode === undefined)
      return { ...answer, next: `it is still running; call wait with the stack ${stack}`, isError: false };
    if (this.#jobs.get(stack) === job) this.#jobs.delete(stack);
    if (exitCode === exitCodes.ok) return { ...answer, isError: false };
    return {
      ...answer,
      next: 'fix what the error names; if a container has failed, call logs with previous',
      isError: true,
    };
  }

  async #run(step: Step, output: Output, signal: AbortSignal): Promise<number> {
    const { io: own, options, listings, run } = this.#session;
    const { team = own.env.SHOAL_TEAM } = options;
    const stream = {
      write: (text: unknown) => output.write(String(text)),
      isTty: false,
      columns: () => 160,
      rows: () => 50,
    };
    const io: Io = {
      env: {},
      confinement: {
        restriction: this.#restriction,
        env: { ...own.env, SHOAL_TEAM: team },
        signal: AbortSignal.any([signal, this.#session.signal]),
      },
      out: stream,
      err: stream,
      in: Readable.from([]),
      onInterrupt: () => () => {},
    };
    if (typeof step !== 'function') return run([...connectionFlagsOf(this.#session), ...step], io);
    const session = new Session(io, { ...options, json: false, quiet: false, debug: false }, listings, run);
    try {
      session.begin();
      await step(session);
      return session.exitCode;
    } catch (error) {
      session.report(error instanceof CliError ? error : new CliError(exitCodes.failed, String(error)));
      return exitCodes.failed;
    } finally {
      session.end();
    }
  }
}
