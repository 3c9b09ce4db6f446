import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Push } from '../../../../protocol/schemas/stacks/git-stack.ts';
import type { StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import { deployStateOf } from '../../../workloads/apps/core/stacks.ts';
import { withPush } from '../../deploys/core/push-states.ts';
import { runningOperationOf } from '../../deploys/core/stacks.ts';
import { type GitStackRecord, gitStackRecords, type PushState, readPushState } from '../../deploys/git-records.ts';
import { currentSource, savedSettings } from '../../deploys/source/stored-source.ts';
import { maskValues, storedNotices, type Values } from './core/mask-values.ts';
import type { Outcome } from './core/next-step.ts';
import { pushActor } from './core/push-rights.ts';
import { endPush, isOutage, shortCommit, withRetry } from './core/pushes.ts';
import type { GitStacksDeps } from './deps.ts';
import type { CommitPlan } from './plan-commit.ts';
import { startBuilds } from './push-builds.ts';
import { changePushes } from './steward.ts';
import { withPlan } from './with-plan.ts';

/** How many errors or concerns the reason of a push lists. Its plan has all. */
const LINES_SHOWN = 5;
const NAMES_KEPT = 64;

const lineOf = ({ at, ...error }: StackNotice): Message =>
  at
    ? msg('common.labelled', { label: `${at.file}:${at.line}${at.key && `: ${at.key}`}`, text: fromDetail(error) })
    : fromDetail(error);

/** One step that a stack's steward takes for a push. Any step can be repeated by another steward. */
export class PushTask {
  readonly #deps: GitStacksDeps;
  readonly #stack: GitStackRecord;
  readonly #push: Push;
  /** What the plan depends on, as it was when the step began. */
  readonly #basis: string;

  constructor(deps: GitStacksDeps, stack: GitStackRecord, push: Push) {
    this.#deps = deps;
    this.#stack = stack;
    this.#push = push;
    this.#basis = this.#readBasis();
  }

  /** Whether a user or a later push has changed the stack since the step began. Its result is then discarded. */
  get isOutdated(): boolean {
    return this.#basis !== this.#readBasis();
  }

  /** Plans the commit, and then fails the push, starts its builds, lets it wait for a member, or deploys it. @throws ShoalError */
  advance(signal: AbortSignal): Promise<void> {
    return withPlan(this.#deps, this.#stack, this.#push, signal, (plan) => this.#apply(plan, signal));
  }

  /** Says why the push makes no progress. */
  async explain(reason: Message): Promise<void> {
    await this.#change((state) => withPush(state, this.#push.id, {}, maskValues(reason, this.#values())));
  }

  /** @param isTransient whether the same commit may succeed later */
  async end(outcome: Outcome, cause?: Message, isTransient = false): Promise<void> {
    const reason = cause && maskValues(cause, this.#values());
    const mayRetry = isTransient || (cause !== undefined && outcome !== 'deploy-failed' && isOutage(cause));
    const isEnded = await this.#change((state) => {
      const ended = endPush(state, this.#push.id, reason ? 'failed' : 'succeeded', this.#deps.clock.nowMs(), reason);
      return mayRetry ? withRetry(ended, this.#push) : ended;
    });
    if (isEnded) this.#report(outcome, reason);
  }

  async #apply({ shown, work }: CommitPlan, signal: AbortSignal): Promise<void> {
    if (this.isOutdated) return;
    const { records, runner } = this.#deps;
    const { id, confirmedBy, planDigest: confirmed } = this.#push;
    // The plan of a half-deployed stack can have errors that pass. Builds need not wait for that.
    const isBusy = work !== undefined && this.#isBusy();
    const notices = isBusy ? [] : storedNotices(shown.plan.notices, this.#values());
    const facts = { subject: shown.subject ?? '', author: shown.author ?? '', notices };
    const errors = notices.filter(({ level }) => level === 'error');
    if (work === undefined || errors.length > 0) {
      const missingVariables = shown.missingVariables.slice(0, NAMES_KEPT).map((name) => name.slice(0, 256));
      await this.#change((state) => withPush(state, id, { ...facts, missingVariables }));
      return this.end('failed', msg('common.lines', { lines: errors.slice(0, LINES_SHOWN).map(lineOf) }));
    }
    const { choices, concerns, planDigest } = work;
    const used = await startBuilds(this.#deps, this.#stack, this.#push, choices, signal);
    const builds = used.map(({ services, build: { buildId } }) => ({ services, buildId }));
    const isBuilding = shown.builds.some(({ isNeeded }) => isNeeded);
    // Also if the push was superseded meanwhile, so that the next one takes over its builds or cancels them.
    await changePushes(this.#deps, this.#stack, (state) => ({
      ...(this.#isLive(state)
        ? withPush(state, id, { ...facts, builds, ...(isBuilding && { state: 'building' }) })
        : state),
      work: { pushId: id, builds: used.map(({ build }) => build) },
    }));
    if (isBuilding || isBusy || this.isOutdated) return;
    if (concerns.length > 0 && (confirmedBy === undefined || confirmed !== planDigest)) {
      const lines = [
        ...concerns.slice(0, LINES_SHOWN).map((each) => maskValues(each, this.#values())),
        msg('pushes.confirm', { stack: this.#stack.stack }),
      ];
      const reason = msg('common.lines', { lines });
      if (await this.#change((state) => withPush(state, id, { state: 'waiting', planDigest }, reason)))
        this.#report('waiting', reason);
      return;
    }
    const command = await work.command();
    if (!this.isOutdated)
      await runner.run({ ...command, pushId: id }, { actor: pushActor(records, this.#stack), signal });
  }

  #isBusy(): boolean {
    const { records } = this.#deps;
    return runningOperationOf(records, this.#stack.stack) !== undefined;
  }

  #readBasis(): string {
    const { records } = this.#deps;
    const { stack } = this.#stack;
    return [
      records.get(gitStackRecords.key(stack))?.updatedAt,
      readPushState(records, this.#stack).pushes[0]?.id,
      deployStateOf(records, stack)?.operationId,
      this.#isBusy(),
    ].join();
  }

  #isLive({ pushes }: PushState): boolean {
    return pushes.some(({ id, finishedAt }) => id === this.#push.id && finishedAt === undefined);
  }

  #change(change: (state: PushState) => PushState): Promise<boolean> {
    return changePushes(this.#deps, this.#stack, (state) => (this.#isLive(state) ? change(state) : state));
  }

  /** Returns the values that users have given. Those in the repository's env files are known to all its readers. */
  #values(): Values {
    const { stack } = this.#stack;
    const { commit, variables } = currentSource(this.#deps, stack);
    const stored = variables.filter(({ origin, isSecret }) => origin !== 'file' || isSecret || commit === undefined);
    return [
      ...Object.entries(savedSettings(this.#deps, stack).settings.set ?? {}),
      ...stored.map(({ name, value = '' }) => [name, value] as const),
    ];
  }

  #report(outcome: Outcome | 'waiting', reason: Message | undefined): void {
    const { stack } = this.#stack;
    const names = { stack, commit: shortCommit(this.#push) };
    const message = reason
      ? msg('pushes.event-not-deployed', { ...names, reason })
      : msg('pushes.event-deployed', names);
    this.#deps.events.record({ kind: `push.${outcome}`, message, stack });
  }
}
