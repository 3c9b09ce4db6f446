import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { HeldRole } from '../../../../protocol/schemas/workloads/role.ts';
import type { RoleSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';

/** With these, a new primary is found within about a second, and one failed check does not end its connections. */
export const roleDefaults = { intervalMs: 1_000, timeoutMs: 2_000, retries: 2 } as const;

/** A busy primary may answer late. Its role is in doubt meanwhile, so another replica can take it at once. */
const TIMEOUT_RETRIES = 10;

/** `skipped` means that the check could not be made, for example because Docker is down. */
export type RoleOutcome = 'passed' | 'failed' | 'timed-out' | 'skipped';

/** Another container of the same app, as this host knows it. */
export interface Sibling extends Pick<ContainerState, 'id' | 'name' | 'roles'> {
  readonly isReachable: boolean;
}

/** The state of one role's check during one run of a container. */
export interface RoleState {
  readonly held: HeldRole | undefined;
  /** Both count since the last pass. */
  readonly failures: number;
  readonly timeouts?: number;
}

export interface RoleResult {
  readonly outcome: RoleOutcome;
  /** As they were before the check began. A pass then proves that both had the role, and that this is no handover. */
  readonly siblings: readonly Sibling[];
  readonly nowMs: number;
}

/** Orders the holders of a role. The first one had it earliest. */
export const byRoleOrder = (a: HeldRole & { readonly id: string }, b: HeldRole & { readonly id: string }): number =>
  a.sinceMs - b.sinceMs || compareText(a.id, b.id);

/** Applies the result of a role check. `conflicts` names the replicas that have newly claimed the role of this container. */
export function afterRoleCheck(
  id: string,
  { name, shared, retries = roleDefaults.retries }: RoleSpec,
  { held, failures, timeouts = 0 }: RoleState,
  { outcome, siblings, nowMs }: RoleResult,
): RoleState & { readonly conflicts?: readonly string[] } {
  if (outcome !== 'passed') {
    const counts = {
      failures: failures + Number(outcome === 'failed'),
      timeouts: timeouts + Number(outcome === 'timed-out'),
    };
    const isKept = counts.failures < retries && counts.timeouts < Math.max(retries, TIMEOUT_RETRIES);
    return { held: held && isKept ? { ...held, isInDoubt: true } : undefined, ...counts };
  }
  if (shared === true) return { held: { name, isShared: true, sinceMs: held?.sinceMs ?? nowMs }, failures: 0 };
  const others = siblings.flatMap((sibling) => {
    const role = sibling.roles?.find((each) => each.name === name);
    return role === undefined || sibling.id === id ? [] : { ...role, id: sibling.id, sibling };
  });
  // As in a hybrid logical clock, so that a host whose clock is behind cannot take the role from an earlier holder.
  const sinceMs =
    held?.sinceMs ?? Math.min(Number.MAX_SAFE_INTEGER, Math.max(nowMs, ...others.map((other) => other.sinceMs + 1)));
  const own = { name, sinceMs, ...(held?.confirmedMs !== undefined && { confirmedMs: held.confirmedMs }) };
  const rivals = others.filter(({ sibling, isInDoubt }) => sibling.isReachable && !isInDoubt);
  if (rivals.some((rival) => byRoleOrder(rival, { ...own, id }) < 0))
    return { held: { ...own, isOutranked: true }, failures: 0 };
  const added = rivals.filter((rival) => rival.sinceMs > (own.confirmedMs ?? -1));
  if (added.length === 0) return { held: own, failures: 0 };
  const confirmedMs = Math.max(...added.map((rival) => rival.sinceMs));
  return { held: { ...own, confirmedMs }, failures: 0, conflicts: added.map(({ sibling }) => sibling.name) };
}
