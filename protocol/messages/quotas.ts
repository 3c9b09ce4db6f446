/** English templates for the messages of `agent/tenancy/quotas`. */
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
  'quotas.volumes-exceeded':
    'Team {team} would have {after} volumes, but its quota is {quota} ({used} in use). Delete volumes, or ask a mesh admin to raise the quota.',
  'quotas.volume-storage-exceeded':
    'Team {team} would store {after} in volumes, but its quota is {quota} ({used} in use). Delete data or volumes, or ask a mesh admin to raise the quota.',
  'quotas.volume-storage-full':
    'Team {team} cannot add a volume, because its volumes hold {used} and its quota is {quota}. Delete data or volumes, or ask a mesh admin to raise the quota.',
  'quotas.backups-exceeded':
    'Team {team} would store at least {after} of backups, but its quota is {quota} ({used} in use). Delete backups, or ask a mesh admin to raise the quota.',
  'quotas.builds-exceeded':
    'Team {team} would run {after} builds at once, but its quota is {quota} ({used} in use). Wait for a build to end, or ask a mesh admin to raise the quota.',
  'quotas.no-builds': 'Team {team} has a quota of 0 builds. Ask a mesh admin to raise it.',
  'quotas.memory-limit-required':
    'Team {team} has a memory quota, so it cannot add containers without a memory limit. Deploy a version with a limit first.',
  'quotas.cpu-limit-required':
    'Team {team} has a CPU quota, so it cannot add containers without a CPU limit. Deploy a version with a limit first.',
  'quotas.event-set': 'Set the quotas of team {team}',
} as const;
