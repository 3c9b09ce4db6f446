import { linkTo } from '../store/link.ts';
import { useList } from '../store/resource.ts';
import { route } from '../store/router.ts';
import { t } from '../text/text.ts';
import { Icon } from '../ui/icon.tsx';
import { useScrollToCurrent } from '../ui/scroll-to-current.ts';
import { navGroups } from './nav-groups.ts';

/** The entry that is marked for a screen that has none of its own. */
const ENTRY_OF: Readonly<Record<string, string>> = {
  deploy: 'apps',
  containers: 'apps',
  databases: 'apps',
  'deploy-stack': 'stacks',
  templates: 'stacks',
};

/** The main navigation, with a count of the running operations. */
export function Nav() {
  const [noun = 'overview'] = route.value.parts;
  const current = ENTRY_OF[noun] ?? noun;
  const row = useScrollToCurrent(current);
  const { value: running } = useList('listOperations', {
    query: { state: 'running' },
    topics: ['operations'],
    keyOf: ({ id }) => id,
  });
  return (
    <nav ref={row} class="nav" aria-label={t('nav.label')}>
      <div class="nav-groups">
        {navGroups().map(({ label, screens }) => (
          <div key={screens[0]}>
            {label !== undefined && <p>{t(label)}</p>}
            <ul>
              {screens.map((screen) => (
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
          </div>
        ))}
      </div>
    </nav>
  );
}
