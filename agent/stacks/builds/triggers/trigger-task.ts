import type { BuildResult } from '../../../../protocol/schemas/stacks/build.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { readTriggerState, type TriggerState, triggerStateWrite } from '../../deploys/trigger-records.ts';
import { buildActor } from '../core/rights.ts';
import { listHeads, remoteOf } from '../git-remote.ts';
import type { GitRef, GitRemote } from '../source/git.ts';
import type { Check } from './core/plan-check.ts';
import { readSubject, type Subject, stewardKeyOf } from './core/subjects.ts';
import type { TriggersDeps } from './deps.ts';

/** The commit that a subject builds again if the tag of one of its base images moves. */
export interface Rebuild {
  /** Differs for another commit. */
  readonly id: string;
  readonly bases: BuildResult['baseImages'];
  /** Returns whether it has started. @throws ShoalError */
  start(): Promise<boolean>;
}

/** One piece of work that a steward does for a subject. A subclass says how its kind of subject reacts to what the watcher finds. */
export abstract class TriggerTask<S extends Subject = Subject> {
  readonly deps: TriggersDeps;
  readonly subject: S;
  readonly signal: AbortSignal;

  constructor(deps: TriggersDeps, subject: S, signal: AbortSignal) {
    this.deps = deps;
    this.subject = subject;
    this.signal = signal;
  }

  /** Whether polling has begun. */
  abstract readonly isPolled: boolean;
  /** Whether a commit was lost to an outage, so that a check is needed even without polling. */
  abstract readonly isBehind: boolean;
  /** Starts the builds or the push for a check, and returns their heads. Returns undefined if the check is out of date. @throws ShoalError */
  abstract follow(check: Check): Promise<readonly GitRef[] | undefined>;
  /** Returns undefined while other work is under way, which uses the new bases anyway. */
  abstract findRebuild(): Rebuild | undefined;

  get actor(): Actor {
    return buildActor(this.deps.records, this.subject);
  }

  get state(): TriggerState {
    return readTriggerState(this.deps.records, this.subject);
  }

  async listHeads(): Promise<GitRef[]> {
    return listHeads(this.deps.git, await this.remote(), this.subject.git, this.signal);
  }

  async remote(): Promise<GitRemote> {
    const { stack, git } = this.subject;
    return remoteOf(this.deps, stack, git, this.signal);
  }

  /** Stores the state if it differs, so that an idle poll writes nothing. */
  update(change: (state: TriggerState) => TriggerState): Promise<void> {
    const { deps, subject } = this;
    return deps.steward.change(stewardKeyOf(subject), () => {
      if (readSubject(deps.records, subject)?.uid !== subject.uid) return [];
      const changed = change(this.state);
      return canonicalJson(changed) === canonicalJson(this.state) ? [] : [triggerStateWrite(changed)];
    });
  }
}
