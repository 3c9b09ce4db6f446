import type { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { LONG_TIMEOUT } from '../../foundation/operations/steps.ts';
import { type AppStart, nextAttempt } from './core/next-attempt.ts';
import { type AppProgress, appsOf } from './core/progress.ts';
import type { StackStep } from './stack-step.ts';

/** Knows how far one deploy has come with starting each app. */
export class AppStarts {
  readonly #clock: Clock;
  /** Undefined for an app that has nothing to start. */
  readonly #starts = new Map<string, AppStart | undefined>();
  /** What a new steward assumes of the apps that an earlier one has deployed. */
  readonly #inherited: AppStart;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#inherited = { is: 'ready', sinceMs: clock.monotonicMs(), isChecked: false };
  }

  begin(name: string, startsContainers: boolean): void {
    this.#starts.set(name, startsContainers ? { is: 'starting' } : undefined);
  }

  /** @param isChecked whether a health check or an open port has shown that the app is up */
  markReady(name: string, isChecked: boolean): void {
    if (this.#starts.get(name)) this.#starts.set(name, { is: 'ready', sinceMs: this.#clock.monotonicMs(), isChecked });
  }

  /** Shows why an app has exited, and waits until it is clear whether to deploy it again. Returns true in that case. */
  async awaitNextAttempt(step: StackStep, name: string, beganMs: number, failure: ShoalError): Promise<boolean> {
    const own = { is: 'exited', attempt: step.scope.attempt, beganMs } as const;
    this.#starts.set(name, own);
    const decide = () => {
      const others = appsOf(step.operation).flatMap((app) => (app.name === name ? [] : (this.#startOf(app) ?? [])));
      const next = nextAttempt(own, others, this.#clock.monotonicMs());
      return next !== 'wait' && next;
    };
    const what = msg('stacks.retrying', { reason: failure.codedMessage });
    return (await step.scope.wait(what, decide, LONG_TIMEOUT)) === 'now';
  }

  #startOf({ name, state, change }: AppProgress): AppStart | undefined {
    if (state === 'failed') return undefined;
    const isInherited = state === 'done' && change !== 'unchanged' && !this.#starts.has(name);
    return isInherited ? this.#inherited : this.#starts.get(name);
  }
}
