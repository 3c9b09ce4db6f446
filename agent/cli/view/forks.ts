import type { ForkOrigin } from '../../../protocol/schemas/data/fork-origin.ts';

const LIMITS = {
  cron: 'cron (jobs are suspended)',
  network: 'network (no route out)',
  url: 'url (team members only)',
};

export const limitsText = ({ limits }: ForkOrigin): string => limits.map((limit) => LIMITS[limit]).join(', ') || 'none';

/** Returns the fields that say what a fork is, and what it lacks. */
export const forkFields = (fork: ForkOrigin) => ({
  'fork of': `${fork.source}, deploy ${fork.deploy}`,
  'data from': fork.dataAt,
  limits: limitsText(fork),
  withheld: fork.withheldSecrets.join(', ') || undefined,
  'not copied': fork.emptyVolumes.join(', ') || undefined,
});
