import { ShoalError } from '../../../../protocol/errors.ts';
import type { GitHead, Push } from '../../../../protocol/schemas/stacks/git-stack.ts';
import { localContext } from '../../../workloads/apps/local-decisions.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { isOfHead } from '../../deploys/core/history.ts';
import { holdOf, pushesOf } from '../../deploys/core/push-states.ts';
import { runningOperationOf } from '../../deploys/core/stacks.ts';
import { gitStackRecords } from '../../deploys/git-records.ts';
import { readableSource } from '../../deploys/source/stored-source.ts';
import { isOfPattern, matchesRef } from '../core/refs.ts';
import { newestTag } from '../git-remote.ts';
import { pushActor } from '../git-stacks/core/push-rights.ts';
import { addPush, deservesRetry, isSameHead } from '../git-stacks/core/pushes.ts';
import { repositoryOf } from '../git-stacks/repository.ts';
import type { GitRef, GitRemote } from '../source/git.ts';
import { hasRebuiltTooOften } from './core/build-history.ts';
import type { Check } from './core/plan-check.ts';
import type { StackSubject } from './core/subjects.ts';
import { type Rebuild, TriggerTask } from './trigger-task.ts';

/** Queues a push when the one branch or the newest tag of a stack has moved. */
export class StackTask extends TriggerTask<StackSubject> {
  /** The pushes before the repository or a registry was asked. The answer may be too old for a push that a user has started since. */
  readonly #pushes = pushesOf(this.deps.records, this.subject.stack);

  get isPolled(): boolean {
    return this.subject.pin === undefined && (this.subject.isStarted || this.#pushes.length > 0);
  }

  get isBehind(): boolean {
    const { head } = this.state;
    return head === undefined ? this.subject.isStarted : this.#needsPush(head);
  }

  override remote(): Promise<GitRemote> {
    return repositoryOf(this.deps, this.subject, this.signal);
  }

  override async listHeads(): Promise<GitRef[]> {
    return this.subject.pin ? [this.subject.pin] : super.listHeads();
  }

  async follow({ heads: [first], moved, trigger }: Check): Promise<GitRef[] | undefined> {
    const { git, pin } = this.subject;
    const head = first && !pin && isOfPattern(git, first) ? await this.#newestTag(moved) : first;
    if (head === undefined || !this.#needsPush(head)) return [];
    return (await this.#push(head, trigger)) ? [head] : undefined;
  }

  findRebuild(): Rebuild | undefined {
    const { deps, subject, state } = this;
    const pushes = pushesOf(deps.records, subject.stack);
    const isBusy = pushes.some(({ finishedAt }) => !finishedAt) || runningOperationOf(deps.records, subject.stack);
    if (subject.pin || isBusy || hasRebuiltTooOften(pushes, deps.clock.nowMs())) return undefined;
    if (holdOf(deps.records, subject.stack)) return undefined;
    const { commit, images } = readableSource(deps, subject.stack);
    const ref = (pushes.find((push) => push.commit === commit) ?? state.head)?.ref;
    if (commit === undefined || ref === undefined) return undefined;
    const bases = images.flatMap(({ baseImages = [] }) => baseImages);
    return { id: commit, bases, start: () => this.#push({ ref, commit }, 'base-change') };
  }

  /** Only a tag that is new or has moved can replace the last one, so the deletion of a tag deploys nothing. */
  async #newestTag(moved: readonly GitRef[]): Promise<GitRef | undefined> {
    const { head } = this.state;
    const last = head && matchesRef(this.subject.git, head.ref) ? [head] : [];
    const newest = await newestTag(this.deps.git, await this.remote(), [...last, ...moved], this.signal);
    // Another name for the same commit must not undo a rollback.
    return last.find(({ commit }) => commit === newest?.commit) ?? newest;
  }

  /** Checks whether the head has moved, in whatever direction, or whether its push was lost to an outage or a partition. */
  #needsPush(head: GitHead): boolean {
    const pushes = this.#pushes;
    if (!isSameHead(this.state.head, head) || pushes.length === 0) return true;
    const last = pushes.find((push) => isOfHead(push) || isSameHead(push, head));
    return (
      last !== undefined && (!isSameHead(last, head) || deservesRetry(this.deps.records, this.subject.stack, head))
    );
  }

  /** Returns whether it has queued the push. @throws ShoalError if that is refused: it uses the team's share, as a command does */
  async #push({ ref, commit }: GitHead, trigger: Push['trigger']): Promise<boolean> {
    const { deps, subject } = this;
    const { records, steward } = deps;
    let isQueued = false;
    await steward.change(stackRecords.key(subject.stack), () => {
      if (records.get(gitStackRecords.key(subject.stack))?.updatedAt !== subject.updatedAt) return [];
      if (pushesOf(records, subject.stack)[0]?.id !== this.#pushes[0]?.id) return [];
      const actor = pushActor(records, subject);
      const command = { kind: 'git-stack.push', stack: subject.stack, trigger, ref, commit } as const;
      const added = addPush(subject, command, { trigger }, records, localContext(deps, actor));
      const verdict = (added.ok && steward.refusalOf(added.writes, records, { command, actor })) || added;
      if (!verdict.ok) throw new ShoalError(verdict.code, verdict.codedDetail);
      isQueued = true;
      return verdict.writes;
    });
    return isQueued;
  }
}
