import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { detailText, t } from '../../../text/text.ts';
import { Status } from '../../../ui/status.tsx';

/** Summarizes a route's endpoints and their circuit breakers, or reports that the route is not served. */
export function RouteStatus({ route }: { readonly route: Route }) {
  const count = route.endpoints.length;
  const open = route.endpoints.filter(({ breaker = 'closed' }) => breaker !== 'closed').length;
  if (route.state === 'conflict')
    return (
      <Status tone="bad" title={detailText(route)}>
        {t('route.conflict')}
      </Status>
    );
  if (count === 0) return <Status tone="bad">{t('endpoint.noneReady')}</Status>;
  if (open === 0) return <Status tone="ok">{t('endpoint.ready', { count })}</Status>;
  return <Status tone={open === count ? 'bad' : 'warn'}>{t('endpoint.open', { open, count })}</Status>;
}

/** Names the hosts whose traffic is not included in the routes' numbers. */
export function MissingHosts({ routes }: { readonly routes: readonly Route[] }) {
  const hosts = [...new Set(routes.flatMap(({ stats }) => stats?.missing ?? []))];
  if (hosts.length === 0) return null;
  return (
    <p class="note wrap" role="status">
      {t('route.missing', { hosts: hosts.join(', ') })}
    </p>
  );
}
