import type { App } from './schemas/app.ts';
import type { Run } from './schemas/run.ts';

/** Checks whether an app's containers are started by runs, as opposed to being kept running. */
export const isJob = ({ mode }: Pick<App, 'mode'>): boolean => mode === 'job' || mode === 'cron';

/** Checks whether a run has not finished yet. */
export const isActive = ({ state }: Pick<Run, 'state'>): boolean => state === 'pending' || state === 'running';

/** Returns a text by which the runs of a job sort from oldest to newest. */
export const runOrder = ({ createdAt, id }: Pick<Run, 'createdAt' | 'id'>): string => `${createdAt} ${id}`;
