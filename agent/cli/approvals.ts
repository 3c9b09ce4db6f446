import { unapprovedNeedsOf } from '../../protocol/foundation/approvals.ts';
import { shellQuote } from '../../protocol/foundation/shell-quote.ts';
import { canAsk, isAgreed, type Prompter } from './ask.ts';
import { type ApiError, CliError, usageError } from './cli-error.ts';
import { printableLine } from './view/format.ts';

type Session = Prompter & { readonly options: { readonly approve?: readonly string[]; readonly json?: boolean } };

/** The needs that a mesh admin approves during one command. --approve holds for all of its requests, and an answer for one stack. */
export class Approvals {
  readonly #session: Session;
  /** The needs that were approved at the prompt, by stack. */
  readonly #answers = new Map<string, string[]>();
  #latestQuestion: Promise<unknown> = Promise.resolve();

  constructor(session: Session) {
    this.#session = session;
  }

  get given(): readonly string[] {
    return this.#session.options.approve ?? [];
  }

  /**
   * Asks about the needs that a request was refused for, one question at a time. --yes does not answer it.
   *
   * @returns the needs with which to send the request again
   * @throws CliError unless the user approves all of them
   */
  ask(error: ApiError): Promise<string[]> {
    const answer = this.#latestQuestion.then(() => this.#ask(error));
    this.#latestQuestion = answer.catch(() => undefined);
    return answer;
  }

  async #ask({ problem, exitCode }: ApiError): Promise<string[]> {
    const session = this.#session;
    const { stack = '', team = '' } = problem.codedDetail?.params ?? {};
    const answered = this.#answers.get(String(stack)) ?? [];
    const asked = unapprovedNeedsOf(problem).filter(({ need }) => !answered.includes(need));
    if (asked.length === 0) return answered;
    const needs = asked.map(({ need }) => need);
    const message = `this gives stack ${stack} more than team ${team} may have, and its developers could run their own code with that:`;
    const lines = asked.map(({ error }) => printableLine(error.detail));
    if (!canAsk(session) || session.options.json) {
      const flags = [...this.given, ...needs].map((need) => `--approve ${shellQuote(need)}`);
      const next = `to allow it for this stack, run the command again with ${printableLine(flags.join(' '))}`;
      throw new CliError(exitCode, message, { lines, next, problem });
    }
    session.io.err.write(`warning: ${printableLine(message)}\n${lines.map((line) => `  ${line}\n`).join('')}`);
    if (!(await isAgreed(session, 'Approve this for the stack?'))) throw usageError('not approved');
    this.#answers.set(String(stack), [...answered, ...needs]);
    return [...answered, ...needs];
  }
}
