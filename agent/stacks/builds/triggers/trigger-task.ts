import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BuildTrigger } from '../../../../protocol/schemas/stacks/build.ts';
import type { BuildDefinition } from '../../../../protocol/schemas/stacks/build-definition.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { buildActor } from '../core/rights.ts';
import { remoteOf } from '../git-remote.ts';
import { definitionRecords } from '../records.ts';
import type { GitRef, GitRemote } from '../source/git.ts';
import { type GitBuild, historyOf } from './core/build-history.ts';
import type { TriggersDeps } from './deps.ts';
import { readState, stateWrite, type TriggerState } from './records.ts';

/** The longest reason that a trigger stores. */
export const DETAIL_MAX = 512;

/** The reads and writes of one piece of work that a steward does for a definition. */
export class TriggerTask {
  readonly deps: TriggersDeps;
  readonly definition: BuildDefinition;
  readonly signal: AbortSignal;
  readonly stewardKey: string;

  constructor(deps: TriggersDeps, definition: BuildDefinition, signal: AbortSignal) {
    this.deps = deps;
    this.definition = definition;
    this.signal = signal;
    this.stewardKey = definitionRecords.key(definition.stack, definition.name);
  }

  get actor(): Actor {
    return buildActor(this.deps.records, this.definition);
  }

  get state(): TriggerState {
    return readState(this.deps.records, this.definition);
  }

  get history(): GitBuild[] {
    return historyOf(this.deps.records, this.definition);
  }

  async remote(): Promise<GitRemote> {
    const { stack, spec } = this.definition;
    // The new owner's secrets must not be sent to a URL that the previous owner chose.
    if (this.actor.teams?.length === 0) throw new ShoalError('conflict', msg('builds.owner-changed', { stack }));
    return remoteOf(this.deps, stack, spec.git, this.signal);
  }

  /** Stores the state if it differs, so that an idle poll writes nothing. */
  update(change: (state: TriggerState) => TriggerState): Promise<void> {
    return this.deps.steward.change(this.stewardKey, () => {
      const changed = change(this.state);
      return canonicalJson(changed) === canonicalJson(this.state) ? [] : [stateWrite(changed)];
    });
  }

  async startBuild(trigger: BuildTrigger, { ref, commit }: GitRef): Promise<void> {
    const { actor, signal } = this;
    const { stack, name: definition } = this.definition;
    await this.deps.runner.run({ kind: 'build.start', stack, definition, trigger, ref, commit }, { actor, signal });
  }
}
