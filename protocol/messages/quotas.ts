/** English templates for the messages of `agent/quotas`. */
export const quotas = {
  'quotas.team-not-found': 'Team "{team}" does not exist.',
  'quotas.memory-exceeded':
    'Team {team} would use {after} of memory, but its quota is {quota} ({used} in use). Run fewer or smaller containers, or ask a mesh admin to raise the quota.',
  'quotas.cpu-exceeded':
    'Team {team} would use {after} CPU cores, but its quota is {quota} ({used} in use). Run fewer or smaller containers, or ask a mesh admin to raise the quota.',
  'quotas.containers-exceeded':
    'Team {team} would run {after} containers, but its quota is {quota} ({used} in use). Run fewer containers, or ask a mesh admin to raise the quota.',
  'quotas.images-exceeded':
    'Team {team} would store {after} of images, but its quota is {quota} ({used} in use). Delete images, or ask a mesh admin to raise the quota.',
  'quotas.memory-limit-required':
    'Team {team} has a memory quota, so it cannot add containers without a memory limit. Deploy a version with a limit first.',
  'quotas.cpu-limit-required':
    'Team {team} has a CPU quota, so it cannot add containers without a CPU limit. Deploy a version with a limit first.',
  'quotas.event-set': 'Set the quotas of team {team}',
  'quotas.event-prices-set': 'Set the prices of usage',
} as const;
