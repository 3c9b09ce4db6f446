import type { App } from '../schemas/workloads/app.ts';
import type { Run } from '../schemas/workloads/run.ts';

/** Checks whether an app's containers are started by runs, as opposed to being kept running. */
export const isJob = ({ mode }: Pick<App, 'mode'>): boolean => mode === 'job' || mode === 'cron';

/** Checks whether a run has not finished yet. */
export const isActive = ({ state }: Pick<Run, 'state'>): boolean => state === 'pending' || state === 'running';

/** Returns a text by which the runs of a job sort from oldest to newest. */
export const runOrder = ({ createdAt, id }: Pick<Run, 'createdAt' | 'id'>): string => `${createdAt} ${id}`;

/** Returns how long the last attempt of a run ran or has been running, or undefined if it has not started. */
export function runDurationMs({ attempts }: Pick<Run, 'attempts'>, nowMs: number): number | undefined {
  const { startedAt, finishedAt } = attempts.at(-1) ?? {};
  if (startedAt === undefined) return undefined;
  return Math.max(0, (finishedAt === undefined ? nowMs : Date.parse(finishedAt)) - Date.parse(startedAt));
}

/** Checks whether a run says if its job works. A skipped or cancelled one does not. */
export const hasResult = ({ state }: Pick<Run, 'state'>): boolean =>
  ['succeeded', 'failed', 'timed-out', 'unknown'].includes(state);
