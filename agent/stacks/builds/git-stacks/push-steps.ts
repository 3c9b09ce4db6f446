import { ShoalError } from '../../../../protocol/errors.ts';
import type { Values } from '../../../../protocol/foundation/mask-text.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { GitHead, Push } from '../../../../protocol/schemas/stacks/git-stack.ts';
import type { StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import { outsidePauseOf } from '../../../foundation/hosts/core/outside-pause.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import type { Op } from '../../../foundation/operations/op.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { failureOf, LONG_TIMEOUT } from '../../../foundation/operations/steps.ts';
import { runningRestoreOf } from '../../../workloads/apps/core/restore-holds.ts';
import { isRestoreWaiting } from '../../../workloads/apps/core/restore-pause.ts';
import { deployStateOf } from '../../../workloads/apps/core/stacks.ts';
import { type DeployChange, historyWrites, withDeploy } from '../../deploys/core/history.ts';
import { deployIdOf, pushesOf } from '../../deploys/core/push-states.ts';
import { runningOperationOf } from '../../deploys/core/stacks.ts';
import { type GitStackRecord, gitStackRecords, pushStateWrite, readPushState } from '../../deploys/git-records.ts';
import { currentSource, savedSettings } from '../../deploys/source/stored-source.ts';
import { buildFailureOf, isUnderWay } from './core/images.ts';
import { maskValues, storedNotices } from './core/mask-values.ts';
import { shortCommit } from './core/pushes.ts';
import type { GitStacksDeps } from './deps.ts';
import type { CommitPlan } from './plan-commit.ts';
import { cancelBuilds, startBuilds } from './push-builds.ts';
import { connectedStack } from './repository.ts';
import { withPlan } from './with-plan.ts';

/** How many errors or concerns the reason of a push lists. Its plan has all. */
const LINES_SHOWN = 5;
const NAMES_KEPT = 64;

/** What a push needs after a plan. */
type Next = 'plan' | 'build' | 'wait' | 'confirm' | 'deploy';

const lineOf = ({ at, ...error }: StackNotice): Message =>
  at
    ? msg('common.labelled', { label: `${at.file}:${at.line}${at.key && `: ${at.key}`}`, text: fromDetail(error) })
    : fromDetail(error);

/** The work of the steps of one push. Guests can read its reasons, so they have the names of variables in place of their values. */
export class PushSteps {
  readonly #deps: GitStacksDeps;
  readonly #stack: string;
  readonly #id: string;
  /** What the latest plan depends on. It and the next two fields are not stored, so a new steward plans again. */
  #basis = '';
  #concerns: Message | undefined;
  #command: CommandOf<'stack.deploy'> | undefined;

  constructor(deps: GitStacksDeps, op: Op<GitHead>) {
    this.#deps = deps;
    this.#stack = op.stack;
    this.#id = op.record.id;
  }

  /** Fetches and plans the commit, and starts the builds that it lacks. @throws ShoalError if the plan has errors */
  async plan(step: StepScope): Promise<Next> {
    const { records } = this.#deps;
    const restorePause = () => {
      if (isRestoreWaiting(records)) return msg('backups.waiting');
      return outsidePauseOf(records) && msg('offsite-restore.paused');
    };
    await step.wait(
      () => restorePause() ?? msg('backups.waiting'),
      () => restorePause() === undefined,
      LONG_TIMEOUT,
    );
    const gitStack = connectedStack(records, this.#stack);
    const push = this.#push;
    if (push === undefined) throw new ShoalError('not-found', msg('pushes.not-connected', { stack: this.#stack }));
    // The record of an earlier steward's deploy has arrived late.
    if (push.operationId !== undefined) return 'deploy';
    this.#basis = this.#readBasis();
    try {
      const apply = (plan: CommitPlan) => this.#apply(step, gitStack, push, plan);
      const next = await withPlan(this.#deps, gitStack, push, step.signal, apply);
      if (next !== 'plan') return next;
    } catch (error) {
      if (step.signal.aborted || !this.#isOutdated(error)) throw this.#masked(error);
    }
    step.summary = { message: msg('pushes.plan-outdated') };
    return 'plan';
  }

  /** Waits until the started builds have ended. @throws ShoalError as soon as one has failed */
  async waitForBuilds(step: StepScope): Promise<void> {
    const { records } = this.#deps;
    const running = () => this.#push?.builds.filter((build) => isUnderWay(records, this.#stack, build)) ?? [];
    const haveEnded = () => {
      const failure = this.#push && buildFailureOf(records, this.#stack, this.#push);
      if (failure !== undefined) throw this.#masked(new ShoalError('conflict', failure));
      return running().length === 0;
    };
    const what = () => msg('pushes.building', { services: running().flatMap(({ services }) => services) });
    await step.wait(what, haveEnded, LONG_TIMEOUT);
  }

  /** Waits until no operation runs on the stack, such as the deploy of an earlier push. */
  async waitForStack(step: StepScope): Promise<void> {
    const what = () => msg('pushes.after-operation', { id: this.#runningId ?? '' });
    await step.wait(what, () => this.#runningId === undefined, LONG_TIMEOUT);
  }

  /** Pauses the push until a member confirms its plan. */
  async waitForMember(step: StepScope): Promise<void> {
    const reason = this.#concerns;
    if (reason !== undefined) {
      const { stack = '', id: operation, input } = step.record;
      const message = msg('pushes.event-not-deployed', { stack, commit: shortCommit(input as GitHead), reason });
      this.#deps.events.record({ kind: 'push.waiting', message, stack, operation });
    }
    await step.pause(reason);
  }

  /** Deploys the plan, and waits for that operation. Returns false if the push must be planned again. */
  async deploy(step: StepScope): Promise<boolean> {
    const { records, platform } = this.#deps;
    const stack = this.#stack;
    try {
      const id = deployIdOf(step.record) ?? this.#push?.operationId ?? (await this.#send(step));
      if (id === undefined) {
        step.summary = { message: msg('pushes.plan-outdated'), isSkipped: true };
        return false;
      }
      const stopIfCancelled = () => {
        if (step.record.cancelRequested) throw new ShoalError('cancelled', msg('apps.cancelled'));
      };
      if (await failureOf(step.join(id, stopIfCancelled))) {
        // It refuses if it is past its point of no return. The push then ends as it does.
        if (step.record.cancelRequested && this.#runningId === id)
          await failureOf(step.send(platform.cancellationOf(id), { mayBeRefused: true }));
        await step.join(id);
      }
      // A restore ends a running operation without a problem.
      if (readOperation(records, id)?.state === 'succeeded') return true;
      throw new ShoalError('conflict', msg('pushes.operation-gone', { id, stack }));
    } catch (error) {
      throw this.#masked(error);
    }
  }

  /** Cancels the builds of a cancelled push. After a failure they go on, so that the push with the fix can take them over. */
  async cancelBuilds(step: StepScope): Promise<void> {
    const [latest] = pushesOf(this.#deps.records, this.#stack);
    if (step.record.problem?.code === 'cancelled' && latest?.id === this.#id)
      return cancelBuilds(this.#deps, this.#stack, step.signal);
    step.summary = { message: msg('pushes.builds-kept'), isSkipped: true };
  }

  async #apply(step: StepScope, gitStack: GitStackRecord, push: Push, { shown, work }: CommitPlan): Promise<Next> {
    if (this.#isOutdated()) return 'plan';
    const { id } = push;
    const { records } = this.#deps;
    const writesOf = (change: DeployChange) =>
      historyWrites(records, this.#stack, (history) => withDeploy(history, id, change));
    // The plan of a half-deployed stack can have errors that pass. Builds need not wait for that.
    const isBusy = work !== undefined && this.#runningId !== undefined;
    const notices = isBusy ? [] : storedNotices(shown.plan.notices, this.#values());
    const facts = { subject: shown.subject ?? '', author: shown.author ?? '', notices };
    const errors = notices.filter(({ level }) => level === 'error');
    if (work === undefined || errors.length > 0) {
      const missingVariables = shown.missingVariables.slice(0, NAMES_KEPT).map((name) => name.slice(0, 256));
      await step.write(() => writesOf({ ...facts, missingVariables }));
      throw new ShoalError('invalid-request', msg('common.lines', { lines: errors.slice(0, LINES_SHOWN).map(lineOf) }));
    }
    const { choices, concerns, planDigest } = work;
    const used = await startBuilds(this.#deps, gitStack, push, choices, step.signal);
    const builds = used.map(({ services, build: { buildId } }) => ({ services, buildId }));
    const started = { pushId: id, builds: used.map(({ build }) => build) };
    await step.write(() => [
      ...writesOf({ ...facts, builds }),
      pushStateWrite({ ...readPushState(records, gitStack), work: started }),
    ]);
    if (shown.builds.some(({ isNeeded }) => isNeeded)) return 'build';
    if (isBusy) return 'wait';
    if (this.#isOutdated()) return 'plan';
    if (concerns.length > 0 && (push.confirmedBy === undefined || push.planDigest !== planDigest)) {
      const lines = concerns.slice(0, LINES_SHOWN).map((each) => maskValues(each, this.#values()));
      this.#concerns = msg('common.lines', { lines: [...lines, msg('pushes.confirm', { stack: this.#stack })] });
      await step.write(() => writesOf({ planDigest, confirmedBy: undefined }));
      return 'confirm';
    }
    this.#command = { ...(await work.command()), pushId: id };
    return 'deploy';
  }

  /** Returns the operation that the planned command has started, or undefined if the plan is lost or out of date. */
  async #send(step: StepScope): Promise<OperationId | undefined> {
    if (this.#command === undefined || this.#isOutdated()) return undefined;
    return step
      .send(this.#command, { mayBeRefused: true })
      .catch((error: unknown) => (this.#isOutdated(error) ? undefined : Promise.reject(error)));
  }

  get #push(): Push | undefined {
    return pushesOf(this.#deps.records, this.#stack).find(({ id }) => id === this.#id);
  }

  get #runningId(): OperationId | undefined {
    const { records } = this.#deps;
    return (runningOperationOf(records, this.#stack) ?? runningRestoreOf(records, this.#stack))?.id;
  }

  /** Checks whether a user has changed the stack since the plan began, which may be the cause of an error. */
  #isOutdated(error?: unknown): boolean {
    if (error !== undefined && !(error instanceof ShoalError)) return false;
    return this.#basis !== this.#readBasis() || error?.codedMessage.code === 'overrides.edited-since-plan';
  }

  #readBasis(): string {
    const { records } = this.#deps;
    const { updatedAt } = records.get(gitStackRecords.key(this.#stack)) ?? {};
    return [updatedAt, deployStateOf(records, this.#stack)?.operationId, this.#runningId].join();
  }

  #masked(error: unknown): unknown {
    if (!(error instanceof ShoalError)) return error;
    return new ShoalError(error.code, maskValues(error.codedMessage, this.#values()));
  }

  /** Returns the values that users have given. Those in the repository's env files are known to all its readers. */
  #values(): Values {
    const { commit, variables } = currentSource(this.#deps, this.#stack);
    const stored = variables.filter(({ origin, isSecret }) => origin !== 'file' || isSecret || commit === undefined);
    return [
      ...Object.entries(savedSettings(this.#deps, this.#stack).settings.set ?? {}),
      ...stored.map(({ name, value = '' }) => [name, value] as const),
    ];
  }
}
