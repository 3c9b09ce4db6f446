import { mainUrl } from '../../../../protocol/stacks/main-url.ts';
import { linkTo } from '../../../store/link.ts';
import { type AppName, useRoutes } from '../../../store/lists.ts';
import { t } from '../../../text/text.ts';
import { Icon } from '../../../ui/icon.tsx';
import { RouteUrl } from './route-url.tsx';

const URLS_MAX = 6;

/** Shows one URL for each route of an app. */
export function AppUrls({ app }: { readonly app: AppName }) {
  const { value: routes = [] } = useRoutes(app);
  const served = routes.flatMap((route) => {
    const url = mainUrl(route);
    return url === undefined ? [] : { route, url };
  });
  if (served.length === 0) return null;
  return (
    <ul class="urls" aria-label={t('route.urls')}>
      {served.slice(0, URLS_MAX).map(({ route, url }) => (
        <li key={route.id}>
          <Icon name="network" size={14} />
          <RouteUrl route={route} url={url} />
        </li>
      ))}
      {served.length > URLS_MAX && (
        <li>
          <a href={linkTo(['apps', app.stack, app.app], { tab: 'network' })}>{t('action.all')}</a>
        </li>
      )}
    </ul>
  );
}
