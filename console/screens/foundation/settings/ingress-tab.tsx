import type { Ingress, IngressHost } from '../../../../protocol/schemas/traffic/route.ts';
import { writeConstraint } from '../../../format/rules.ts';
import type { Tone } from '../../../format/tone.ts';
import { linkTo } from '../../../store/link.ts';
import { canReadMesh } from '../../../store/permissions.ts';
import { useItem } from '../../../store/resource.ts';
import { routeText } from '../../../text/route-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Labels } from '../../../ui/labels.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { POLL_MS } from '../../traffic/network/display.ts';
import { DnsPanel } from './dns-panel.tsx';
import { FloatingPanel } from './floating-panel.tsx';
import { IngressDialog } from './ingress-dialog.tsx';

const tones: Readonly<Record<IngressHost['state'], Tone>> = {
  serving: 'ok',
  idle: 'idle',
  starting: 'busy',
  off: 'idle',
  failed: 'bad',
  unreachable: 'warn',
};

/** Shows the ingress settings, and the state of the proxy on each host. */
export function IngressTab() {
  const result = useItem('getIngress', { pollMs: POLL_MS });
  return (
    <ResourceView of={result}>
      {(ingress) => {
        const { domain, selector, hosts } = ingress;
        const rules = <Labels labels={selector.map(writeConstraint)} />;
        return (
          <div class="column">
            {!hosts.some(({ selected }) => selected) && (
              <p class="note" role="status">
                {t('ingress.noHost')}
              </p>
            )}
            {ingress.warnings?.map((warning) => (
              <p key={warning.detail} class="note" role="status">
                {detailText(warning)}
              </p>
            ))}
            <Panel
              title={t('ingress.settings')}
              actions={
                <IfAllowed permission="ingress.set">
                  <button type="button" onClick={() => openDialog(() => <IngressDialog ingress={ingress} />)}>
                    {t('action.edit')}
                  </button>
                </IfAllowed>
              }
            >
              <Facts
                facts={[
                  [t('ingress.domain'), domain ?? t('ingress.noDomain')],
                  [t('ingress.selector'), selector.length === 0 ? t('ingress.allHosts') : rules],
                  ...loadBalancerFacts(ingress),
                ]}
              />
            </Panel>
            {canReadMesh() && <DnsPanel />}
            <FloatingPanel />
            <Panel title={t('nav.hosts')} isFlush>
              <Table caption={t('nav.hosts')} columns={columns()} items={hosts} keyOf={({ hostId }) => hostId} />
            </Panel>
          </div>
        );
      }}
    </ResourceView>
  );
}

const columns = (): readonly Column<IngressHost>[] => [
  { label: t('host.one'), cell: ({ hostId, hostName }) => <a href={linkTo(['hosts', hostId])}>{hostName}</a> },
  { label: t('column.address'), cell: ({ address }) => <span class="mono">{address ?? '–'}</span> },
  { label: t('ingress.serves'), cell: ({ selected }) => t(selected ? 'ingress.selected' : 'ingress.notSelected') },
  { label: t('column.state'), cell: ({ state }) => <Status tone={tones[state]}>{t(`ingress.state.${state}`)}</Status> },
  { label: t('ingress.problem'), cell: (host) => <span class="wrap">{detailText(host) || '–'}</span> },
];

/** Lists what an outside load balancer needs: who is trusted, the PROXY protocol ports, and the health URL. */
function loadBalancerFacts({ trustedProxies = [], proxyProtocolPorts: ports = {} }: Ingress) {
  const trusted = trustedProxies.length === 0 ? routeText('noTrustedProxies') : <Labels labels={trustedProxies} />;
  const health = (
    <>
      <code>http://HOST/.well-known/shoal/health</code>
      <p class="muted small">{routeText('healthUrlHint')}</p>
    </>
  );
  return [
    [routeText('trustedProxies'), trusted],
    [routeText('proxyPort', { scheme: 'HTTP' }), ports.http ?? t('route.off')],
    [routeText('proxyPort', { scheme: 'HTTPS' }), ports.https ?? t('route.off')],
    [routeText('healthUrl'), health],
  ] as const;
}
