import type { ResolvedSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { ManagedContainer } from './container.ts';

/** The default time within which a new container must become healthy. */
export const HEALTHY_DEADLINE_MS = 5 * 60_000;

/** How long a new container may listen only on other ports than the expected ones. */
export const ELSEWHERE_MS = 60_000;

/** A restarted container may take this many times as long to become healthy as it did the first time. */
const RESTART_FACTOR = 2;

/** Returns the container's health deadline. The default never ends before the start period of its health check. */
export const healthyDeadlineMs = ({ identity }: Pick<ManagedContainer, 'identity'>): number =>
  healthyDeadlineMsOf(identity.spec);

export const healthyDeadlineMsOf = (spec: Pick<ResolvedSpec, 'healthyDeadlineMs' | 'health' | 'imageHealth'>): number =>
  spec.healthyDeadlineMs ?? Math.max(HEALTHY_DEADLINE_MS, (spec.health ?? spec.imageHealth)?.startPeriodMs ?? 0);

/**
 * Returns when the startup of a run ends. Until then, failed health checks do not stop the container. A container whose startup
 * time is known gets less than the deadline, so that one that is broken is replaced quickly.
 */
export const startupEndMs = (c: ManagedContainer, startedAtMs: number): number =>
  startedAtMs + Math.min(healthyDeadlineMs(c), RESTART_FACTOR * (c.startupMs ?? Number.POSITIVE_INFINITY));
