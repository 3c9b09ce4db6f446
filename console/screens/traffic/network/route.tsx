import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import {
  NO_TIMEOUT_MS,
  type Route,
  type RouteFallback,
  type RouteOptions,
} from '../../../../protocol/schemas/traffic/route.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { formatBytes, writeDuration } from '../../../../protocol/units.ts';
import { linkTo } from '../../../store/link.ts';
import type { AppName } from '../../../store/lists.ts';
import { useList } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { routeText } from '../../../text/route-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { MessageText } from '../../../ui/message-text.tsx';
import { Empty, Facts, PageHead, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { LazyAccessLog } from '../../inspection/logs/lazy-access-log.tsx';
import { LazyRouteMetrics } from '../../inspection/metrics/lazy-metrics.tsx';
import { formatLatency, formatRate, POLL_MS } from './display.ts';
import { DomainStatus, hasDomain } from './domain-status.tsx';
import { EndpointsPanel } from './endpoints-panel.tsx';
import { PoliciesPanel } from './policies-panel.tsx';
import { RouteActions } from './route-actions.tsx';
import { redirectModeOf } from './route-draft.ts';
import { RouteMarks, RouteWarnings } from './route-marks.tsx';
import { MissingHosts, RouteStatus } from './route-status.tsx';
import { RouteUrl } from './route-url.tsx';

/** Shows one route with its URLs, traffic, options, policies and endpoints. */
export function RouteScreen({ stack, app, id }: AppName & { readonly id: string }) {
  const query = { stack, app, stats: true };
  const { value: routes, problem } = useList('listRoutes', { query, pollMs: POLL_MS, keyOf: (each) => each.id });
  const found = routes?.find((each) => each.id === id);
  if (routes !== undefined && found === undefined)
    return (
      <Empty
        title={detailText(toDetail(msg('ingress.route-not-found', { route: id, app: `${stack}/${app}` }), 1_024))}
      />
    );
  return (
    <ResourceView of={{ value: found, problem }}>
      {(route) => (
        <>
          <PageHead
            crumbs={
              <>
                <a href={linkTo(['network'])}>{t('network.tab.routes')}</a>·
                <a href={linkTo(['apps', stack, app], { tab: 'network' })}>{`${stack}/${app}`}</a>
              </>
            }
            title={
              <span class="row">
                {formatRoute(route)}
                <RouteMarks route={route} />
              </span>
            }
            actions={<RouteActions route={route} onDeleted={() => goTo(linkTo(['network']))} />}
          />
          <div class="column">
            <RouteWarnings routes={[route]} />
            {hasDomain(route) && <DomainStatus route={route} />}
            {route.detail !== undefined && (
              <p class="note wrap">
                <MessageText of={route} />
              </p>
            )}
            <MissingHosts routes={[route]} />
            <div class="grid">
              <TrafficPanel route={route} />
              {route.options !== undefined && <OptionsPanel route={route} options={route.options} />}
              {route.protocol === 'tls' && <TlsPanel route={route} />}
            </div>
            {route.protocol === 'http' && <LazyRouteMetrics route={route} />}
            {route.protocol === 'http' && <PoliciesPanel route={route} />}
            <EndpointsPanel stack={stack} app={app} endpoints={route.endpoints} />
            {route.protocol === 'http' && <LazyAccessLog app={route} route={route} />}
          </div>
        </>
      )}
    </ResourceView>
  );
}

function TrafficPanel({ route }: { readonly route: Route }) {
  const { urls, stats } = route;
  const list = (
    <ul>
      {urls.map((url) => (
        <li key={url}>
          <RouteUrl route={route} url={url} />
        </li>
      ))}
    </ul>
  );
  const traffic = [
    [t('route.requests'), formatRate(stats?.requestsPerSecond)],
    [t('route.errors'), formatRate(stats?.errorsPerSecond)],
    [routeText('mean'), formatLatency(stats?.latencyMs?.mean)],
    [routeText('p50'), formatLatency(stats?.latencyMs?.p50)],
    [t('route.p99'), formatLatency(stats?.latencyMs?.p99)],
  ] as const;
  return (
    <Panel title={routeText('traffic')}>
      <Facts
        facts={[
          [t('route.urls'), urls.length === 0 ? '–' : list],
          [t('endpoint.many'), <RouteStatus key="status" route={route} />],
          ...(stats === undefined ? [] : traffic),
        ]}
      />
    </Panel>
  );
}

function fallbackText(fallback: RouteFallback | undefined): string {
  if (fallback === undefined) return routeText('fallback.none');
  return 'app' in fallback
    ? `${fallback.app}:${fallback.port}`
    : `${routeText('fallback.response')} · ${fallback.status}`;
}

const onOff = (isOn = false): string => t(isOn ? 'route.on' : 'route.off');

const TlsPanel = ({ route }: { readonly route: Route }) => (
  <Panel title={routeText('options')}>
    <Facts
      facts={[
        [routeText('kind'), routeText('kind.tls')],
        [routeText('proxyProtocol'), onOff(route.proxyProtocol)],
      ]}
    />
  </Panel>
);

/** Lists what a route's breakers count. */
const failuresText = ({ breakerStatuses = [], breakerTimeouts, breakerSlowMs }: RouteOptions): string =>
  [
    routeText('counts.connect'),
    ...(breakerTimeouts ? [routeText('counts.timeouts')] : []),
    ...breakerStatuses,
    ...(breakerSlowMs ? [routeText('counts.slow', { time: writeDuration(breakerSlowMs) })] : []),
  ].join(', ');

function OptionsPanel({ route, options }: { readonly route: Route; readonly options: RouteOptions }) {
  const { maxBodyBytes, breakerFailures: count, breakerOpenMs, breakerErrorPercent: percent, timeoutMs } = options;
  return (
    <Panel title={routeText('options')}>
      <Facts
        facts={[
          [routeText('default'), onOff(route.default)],
          [routeText('redirectHttps'), routeText(`redirect.${redirectModeOf(options)}`).toLowerCase()],
          [routeText('accessLog'), routeText(`accessLog.${options.accessLog ?? 'on'}`).toLowerCase()],
          [routeText('stripPrefix'), onOff(options.stripPrefix)],
          [routeText('sticky'), onOff(options.sticky)],
          [routeText('maxBody'), maxBodyBytes === 0 ? routeText('noLimit') : formatBytes(maxBodyBytes)],
          [routeText('connectTimeout'), writeDuration(options.connectTimeoutMs)],
          [routeText('idleTimeout'), timeoutMs === NO_TIMEOUT_MS ? routeText('noLimit') : writeDuration(timeoutMs)],
          [
            t('route.breaker'),
            count === 0 ? onOff() : routeText('breakerRule', { count, time: writeDuration(breakerOpenMs) }),
          ],
          ...(count === 0 ? [] : [[routeText('breakerCounts'), failuresText(options)] as const]),
          ...(percent ? [[routeText('breakerErrors'), percent] as const] : []),
          [routeText('fallback'), fallbackText(options.fallback)],
        ]}
      />
    </Panel>
  );
}
