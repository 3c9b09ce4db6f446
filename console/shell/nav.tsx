import { linkTo } from '../store/link.ts';
import { useList } from '../store/resource.ts';
import { route } from '../store/router.ts';
import { t } from '../text/text.ts';
import { useCurrentInSight } from '../ui/current-in-sight.ts';
import { Icon, type IconName } from '../ui/icon.tsx';

const places = [
  'overview',
  'topology',
  'apps',
  'hosts',
  'images',
  'operations',
  'events',
  'access',
] as const satisfies readonly IconName[];

/** The main navigation, with a count of the running operations. */
export function Nav() {
  const [noun = 'overview'] = route.value.parts;
  const current = noun === 'deploy' || noun === 'containers' ? 'apps' : noun;
  const row = useCurrentInSight(current);
  const { value: running } = useList('listOperations', {
    query: { state: 'running' },
    topics: ['operations'],
    keyOf: ({ id }) => id,
  });
  return (
    <nav ref={row} class="nav" aria-label={t('nav.label')}>
      <ul>
        {places.map((place) => (
          <li key={place}>
            <a href={linkTo([place])} aria-current={place === current ? 'page' : undefined}>
              <Icon name={place} />
              {t(`nav.${place}`)}
              {place === 'operations' && running !== undefined && running.length > 0 && (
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
