import type { App, Deployment } from '../schemas/workloads/app.ts';

/** Returns the numbers of a version's replicas that are not started again. */
export const endedOf = (deployment: Deployment, version = deployment.version) =>
  deployment.ended?.find((each) => each.version === version) ?? { version, finished: [], failed: [] };

/** Counts the desired replicas that have finished their work. They are neither ready nor missing. */
export const countFinished = ({ deployments }: Pick<App, 'deployments'>): number =>
  deployments.reduce((sum, each) => sum + Math.min(each.replicas, endedOf(each).finished.length), 0);
