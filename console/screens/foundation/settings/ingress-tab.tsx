import type { ResourceKind } from '../../../../protocol/resources/resource.ts';
import { floatingRange } from '../../../../protocol/schemas/traffic/floating.ts';
import { type IngressHost, ingress } from '../../../../protocol/schemas/traffic/ingress.ts';
import type { Tone } from '../../../format/tone.ts';
import { linkTo } from '../../../store/link.ts';
import { canReadMesh } from '../../../store/permissions.ts';
import { useItem } from '../../../store/resource.ts';
import { routeText } from '../../../text/route-text.ts';
import { t } from '../../../text/text.ts';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { POLL_MS } from '../../traffic/network/display.ts';
import { ConstraintRows } from '../../workloads/fields/common-rows.tsx';
import { textOf } from '../resources/cells.tsx';
import type { Controls } from '../resources/field-controls.tsx';
import { ResourcePanel } from '../resources/resource-panel.tsx';
import { DnsPanel } from './dns-panel.tsx';
import { FloatingPanel } from './floating-panel.tsx';

const tones: Readonly<Record<IngressHost['state'], Tone>> = {
  serving: 'ok',
  idle: 'idle',
  starting: 'busy',
  off: 'idle',
  failed: 'bad',
  unreachable: 'warn',
};

/** Returns the control of a setting's `selector`, with the texts of its declaration. */
const selectorControl = (kind: ResourceKind): Controls => ({
  selector: ({ draft, onDraft }) => (
    <ConstraintRows
      label={textOf(kind, kind.fields.selector?.label ?? '')}
      hint={textOf(kind, kind.fields.selector?.help ?? '')}
      value={draft.selector ?? ''}
      onText={(selector) => onDraft({ selector })}
    />
  ),
});
const [ingressControls, rangeControls] = [selectorControl(ingress), selectorControl(floatingRange)];

/** Shows the ingress setting, the DNS zones, and the state of the proxy on each host. */
export function IngressTab() {
  const result = useItem('getIngress', { pollMs: POLL_MS });
  return (
    <div class="column">
      <ResourcePanel kind={ingress} controls={ingressControls} />
      {canReadMesh() && <DnsPanel />}
      <ResourceView of={result}>
        {({ hosts }) => (
          <Panel title={t('nav.hosts')} isFlush>
            <Table caption={t('nav.hosts')} columns={columns()} items={hosts} keyOf={({ hostId }) => hostId} />
            <p class="panel-body muted small">{routeText('healthUrlHint')}</p>
          </Panel>
        )}
      </ResourceView>
    </div>
  );
}

/** Shows the range of floating addresses, and those that are taken. */
export const FloatingTab = () => (
  <div class="column">
    <ResourcePanel kind={floatingRange} badge={<FeatureLabel of="floating" />} controls={rangeControls} />
    <FloatingPanel />
  </div>
);

const columns = (): readonly Column<IngressHost>[] => [
  { label: t('host.one'), cell: ({ hostId, hostName }) => <a href={linkTo(['hosts', hostId])}>{hostName}</a> },
  { label: t('column.address'), cell: ({ address }) => <span class="mono">{address ?? '–'}</span> },
  { label: t('ingress.serves'), cell: ({ selected }) => t(selected ? 'ingress.selected' : 'ingress.notSelected') },
  { label: t('column.state'), cell: ({ state }) => <Status tone={tones[state]}>{t(`ingress.state.${state}`)}</Status> },
  {
    label: t('ingress.problem'),
    cell: (host) => <span class="wrap">{host.detail ? <MessageText of={host} /> : '–'}</span>,
  },
];
