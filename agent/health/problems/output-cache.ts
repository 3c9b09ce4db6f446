import type { BuildLog } from '../../../protocol/schemas/stacks/build.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { dropOldest } from '../../foundation/lib/core/drop-oldest.ts';
import type { JobsApi } from '../../inspection/jobs/api.ts';
import type { LogsApi } from '../../inspection/logs/api.ts';
import type { BuildsApi } from '../../stacks/builds/api.ts';
import { lastLines, readOutput } from '../../stacks/deploys/last-output.ts';
import type { FoundProblem } from './problem-list.ts';

const LOG_OPTIONS = { follow: false, tail: 8 };
/** A list does not wait longer for a host. */
const READ_MS = 1_500;
const KEPT_MS = 30_000;
const OUTPUTS_KEPT = 200;

const tailOf = (text: string): string => text.trim().split('\n').slice(-LOG_OPTIONS.tail).join('\n');

export interface OutputDeps {
  readonly platform: LogsApi & JobsApi & BuildsApi;
  readonly clock: Clock;
}

/** Reads the last lines of the containers, runs and builds that problems name. */
export class OutputCache {
  readonly #deps: OutputDeps;
  readonly #known = new Map<string, { readonly untilMs: number; readonly text: Promise<string> }>();

  constructor(deps: OutputDeps) {
    this.#deps = deps;
  }

  /** Returns unmasked text. If it cannot be read in time, returns what was read before, or an empty string. */
  of(problem: FoundProblem): Promise<string> {
    const { clock } = this.#deps;
    const { id, since, output } = problem;
    // The problem of a cron job outlasts its runs.
    const key = [id, since, output && 'run' in output ? output.run.id : ''].join(' ');
    const known = this.#known.get(key);
    if (known !== undefined && known.untilMs > clock.monotonicMs()) return known.text;
    const text = new Promise<string>((resolve) => {
      const timeout = new AbortController();
      const cancel = clock.after(READ_MS, () => {
        timeout.abort();
        resolve('');
      });
      void this.#read(problem, timeout.signal)
        .then(resolve, () => resolve(''))
        .finally(cancel);
    }).then((read) => read || (known?.text ?? ''));
    this.#known.set(key, { untilMs: clock.monotonicMs() + KEPT_MS, text });
    dropOldest(this.#known, OUTPUTS_KEPT);
    return text;
  }

  async #read({ output, stack }: FoundProblem, signal: AbortSignal): Promise<string> {
    const { platform } = this.#deps;
    if (output === undefined) return '';
    if ('run' in output) return readOutput(() => platform.runLogs(output.run, LOG_OPTIONS, signal));
    if ('app' in output) return tailOf(await readOutput(() => platform.previousLogs(output, LOG_OPTIONS, signal)));
    if ('container' in output)
      return (
        (await readOutput(() => platform.logs(output, LOG_OPTIONS, signal))) ||
        readOutput(() => platform.previousLogs(output, LOG_OPTIONS, signal))
      );
    const build = platform.builds.list(stack).find(({ id }) => id === output.buildId);
    let text = '';
    let after: string | undefined;
    while (build !== undefined && !signal.aborted) {
      const part: BuildLog = await platform.builds.log(build, after, signal);
      [text, after] = [lastLines(text + part.text), part.next];
      if (part.isComplete || part.text === '') break;
    }
    return tailOf(text);
  }
}
