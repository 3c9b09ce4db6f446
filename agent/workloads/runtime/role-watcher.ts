import { isDeepStrictEqual } from 'node:util';
import type { ContainerId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import type { RoleSpec } from '../../../protocol/schemas/workloads/version.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { type ContainerIdentity, type ManagedContainer, runsOnce } from './core/container.ts';
import type { TimelineKind } from './core/messages.ts';
import { afterRoleCheck, type RoleState, roleDefaults, type Sibling } from './core/roles.ts';
import type { Check, HealthChecker } from './health-checker.ts';

/** The agent and Docker record slightly different times for the same start. */
const SAME_START_MS = 1_000;
const NAMED_MAX = 5;
const NO_ROLE: RoleState = { held: undefined, failures: 0 };

export interface RoleWatcherDeps {
  readonly clock: Clock;
  readonly checker: Pick<HealthChecker, 'checkRole'>;
  /** Returns the containers of the same app on all hosts. */
  readonly siblingsOf: (container: ContainerIdentity) => readonly Sibling[];
  /** Returns a container as the previous agent process last reported it. */
  readonly lastOf: (containerId: ContainerId) => ContainerState | undefined;
  readonly timelineEvent: (container: ContainerIdentity, kind: TimelineKind, message: Message) => void;
  readonly changed: () => void;
}

interface Run extends Check {
  readonly ended: AbortController;
  readonly states: Map<string, RoleState>;
}

/** Runs the role checks of this host's running containers, and adds the results to their reports. */
export class RoleWatcher {
  readonly #deps: RoleWatcherDeps;
  readonly #runs = new Map<ContainerId, Run>();

  constructor(deps: RoleWatcherDeps) {
    this.#deps = deps;
  }

  stop(): void {
    for (const { ended } of this.#runs.values()) ended.abort();
  }

  /** Must be called after each change of a container, before it is reported. */
  follow({ identity, lifecycle }: ManagedContainer): void {
    const { containerId, spec } = identity;
    if (spec.roles === undefined || runsOnce({ identity })) return;
    const before = this.#runs.get(containerId);
    if (lifecycle.phase === 'running' && lifecycle.issuedAtMs === before?.runMs) return;
    before?.ended.abort();
    this.#runs.delete(containerId);
    for (const state of before?.states.values() ?? []) this.#announce(identity, state, NO_ROLE);
    if (lifecycle.phase !== 'running') return;
    const { startedAt = '', roles = [] } = this.#deps.lastOf(containerId) ?? {};
    // A run that has outlived the previous agent keeps its place in the order.
    const kept = before === undefined && lifecycle.startedAtMs <= Date.parse(startedAt) + SAME_START_MS ? roles : [];
    const states = new Map(kept.map((held) => [held.name, { held: { ...held, isInDoubt: true }, failures: 0 }]));
    const run = { engineId: lifecycle.engineId, runMs: lifecycle.issuedAtMs, ended: new AbortController(), states };
    this.#runs.set(containerId, run);
    for (const role of spec.roles) void this.#poll(identity, run, role);
  }

  report(state: ContainerState): ContainerState {
    const run = this.#runs.get(state.id);
    if (run === undefined) return state;
    const roles = [...run.states.keys()].sort().flatMap((name) => run.states.get(name)?.held ?? []);
    return roles.length === 0 ? state : { ...state, roles };
  }

  async #poll(identity: ContainerIdentity, run: Run, role: RoleSpec): Promise<void> {
    const { clock, checker, siblingsOf, changed, timelineEvent } = this.#deps;
    const { signal } = run.ended;
    while (!signal.aborted) {
      const siblings = role.shared ? [] : siblingsOf(identity);
      const outcome = await checker.checkRole(identity, run, role);
      if (signal.aborted) return;
      const before = run.states.get(role.name) ?? NO_ROLE;
      const result = { outcome, siblings, nowMs: Math.round(clock.nowMs()) };
      const { conflicts, ...after } = afterRoleCheck(identity.containerId, role, before, result);
      run.states.set(role.name, after);
      if (!isDeepStrictEqual(before.held, after.held)) changed();
      this.#announce(identity, before, after);
      if (conflicts !== undefined) {
        const params = { name: identity.name, role: role.name, others: conflicts.slice(0, NAMED_MAX) };
        timelineEvent(identity, 'container.role-conflict', msg('roles.conflict', params));
      }
      await pause(clock, role.intervalMs ?? roleDefaults.intervalMs, signal);
    }
  }

  /** Shared roles come and go with every replica, so they get no events. */
  #announce(identity: ContainerIdentity, before: RoleState, after: RoleState): void {
    const held = before.held ?? after.held;
    if (held === undefined || held.isShared || (before.held && after.held)) return;
    const params = { name: identity.name, role: held.name };
    if (after.held) this.#deps.timelineEvent(identity, 'container.role-gained', msg('roles.gained', params));
    else this.#deps.timelineEvent(identity, 'container.role-ended', msg('roles.lost', params));
  }
}
