import { can, me } from '../store/permissions.ts';

const groups = [
  { label: undefined, screens: ['overview', 'topology'] },
  { label: 'nav.workloads', screens: ['apps', 'stacks', 'builds', 'images'] },
  { label: 'nav.infrastructure', screens: ['hosts', 'network', 'volumes'] },
  { label: 'nav.activity', screens: ['operations', 'events', 'audit'] },
  { label: 'nav.administration', screens: ['users', 'teams', 'quotas', 'access', 'settings', 'account'] },
] as const;

function isOffered(screen: (typeof groups)[number]['screens'][number]): boolean {
  if (screen === 'audit') return can('audit.read');
  return me.value?.role !== 'member' || (screen === 'users' ? can('invitation.create') : screen !== 'access');
}

/** Returns the screens that the user may open, grouped as in the main navigation. */
export const navGroups = () => groups.map(({ label, screens }) => ({ label, screens: screens.filter(isOffered) }));
