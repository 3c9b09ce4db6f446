import type { BuildTrigger } from '../../../../protocol/schemas/stacks/build.ts';
import type { GitRef } from '../source/git.ts';
import { deservesRetry, type GitBuild, historyOf, isBuilt, rebuildCandidate } from './core/build-history.ts';
import type { Check } from './core/plan-check.ts';
import type { DefinitionSubject } from './core/subjects.ts';
import { type Rebuild, TriggerTask } from './trigger-task.ts';

/** Builds each branch and tag of a definition that has moved. */
export class DefinitionTask extends TriggerTask<DefinitionSubject> {
  get history(): GitBuild[] {
    return historyOf(this.deps.records, this.subject);
  }

  get isPolled(): boolean {
    return this.subject.git.pollIntervalMs !== undefined || this.history.length > 0;
  }

  get isBehind(): boolean {
    const { history } = this;
    return history.slice(-1).some(({ source }) => deservesRetry(history, source));
  }

  async follow({ heads, moved, trigger }: Check): Promise<GitRef[]> {
    const { history } = this;
    const retried = heads.filter((head) => deservesRetry(history, head));
    const wanted = [...retried, ...moved.filter((head) => !isBuilt(history, head))];
    for (const head of wanted) await this.#startBuild(trigger, head);
    return wanted;
  }

  findRebuild(): Rebuild | undefined {
    const build = rebuildCandidate(this.history, this.deps.clock.nowMs());
    if (build?.source.url !== this.subject.git.url) return undefined;
    const { id, repository, result, source } = build;
    // Every rebuild changes its own repository.
    const bases = result?.baseImages.filter(({ resolvedImage }) => !resolvedImage.startsWith(`${repository}@`)) ?? [];
    return { id, bases, start: () => this.#startBuild('base-change', source).then(() => true) };
  }

  async #startBuild(trigger: BuildTrigger, { ref, commit }: GitRef): Promise<void> {
    const { actor, signal } = this;
    const { stack, definition } = this.subject;
    await this.deps.runner.run({ kind: 'build.start', stack, definition, trigger, ref, commit }, { actor, signal });
  }
}
