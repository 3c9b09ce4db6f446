import { linkTo } from '../store/link.ts';
import { can, me } from '../store/permissions.ts';
import { useList } from '../store/resource.ts';
import { route } from '../store/router.ts';
import { t } from '../text/text.ts';
import { Icon, type IconName } from '../ui/icon.tsx';
import { useScrollToCurrent } from '../ui/scroll-to-current.ts';

const screens = [
  'overview',
  'topology',
  'apps',
  'stacks',
  'builds',
  'hosts',
  'network',
  'volumes',
  'images',
  'quotas',
  'operations',
  'events',
  'audit',
  'teams',
  'users',
  'access',
  'settings',
  'account',
] as const satisfies readonly IconName[];

function isOffered(screen: (typeof screens)[number]): boolean {
  if (screen === 'audit') return can('audit.read');
  return me.value?.role !== 'member' || (screen === 'users' ? can('invitation.create') : screen !== 'access');
}

/** The main navigation, with a count of the running operations. */
export function Nav() {
  const [noun = 'overview'] = route.value.parts;
  const current = noun === 'deploy' || noun === 'containers' ? 'apps' : noun === 'deploy-stack' ? 'stacks' : noun;
  const row = useScrollToCurrent(current);
  const { value: running } = useList('listOperations', {
    query: { state: 'running' },
    topics: ['operations'],
    keyOf: ({ id }) => id,
  });
  return (
    <nav ref={row} class="nav" aria-label={t('nav.label')}>
      <ul>
        {screens
          .filter(isOffered)

          .map((screen) => (
            <li key={screen}>
              <a href={linkTo([screen])} aria-current={screen === current ? 'page' : undefined}>
                <Icon name={screen} />
                {t(`nav.${screen}`)}
                {screen === 'operations' && running !== undefined && running.length > 0 && (
                  <span class="count">
                    {running.length}
                    <span class="visually-hidden"> {t('operation.running')}</span>
                  </span>
                )}
              </a>
            </li>
          ))}
      </ul>
    </nav>
  );
}
