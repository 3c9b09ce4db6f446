import type { DnsZone } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import { call } from '../../../api/client.ts';
import { refresh, useList } from '../../../store/resource.ts';
import { dnsText as text } from '../../../text/dns-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { EditAndDelete } from '../../../ui/edit-and-delete.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { CheckZoneDialog, ServeZoneDialog } from './dns-dialogs.tsx';
import { ConnectZoneDialog, DisconnectZoneDialog } from './dns-provider-dialogs.tsx';

const tones = { unchecked: 'idle', ok: 'ok', warning: 'warn', failing: 'bad' } as const;

/** Lists the DNS zones, and lets the user serve, check and remove them. */
export function DnsPanel() {
  const result = useList('listDnsZones', { keyOf: ({ name }) => name });
  const actions = (
    <IfAllowed permission="ingress.set">
      <button type="button" onClick={() => openDialog(() => <ServeZoneDialog />)}>
        {text('serve')}
      </button>
      <button type="button" onClick={() => openDialog(() => <ConnectZoneDialog />)}>
        {text('connect')}
      </button>
    </IfAllowed>
  );
  return (
    <ResourceView of={result}>
      {(zones) => (
        <Panel title={text('title')} isFlush actions={actions}>
          {zones.length === 0 ? (
            <Empty title={text('none')}>{text('purpose')}</Empty>
          ) : (
            <Table caption={text('title')} columns={columns()} items={zones} keyOf={({ name }) => name} />
          )}
        </Panel>
      )}
    </ResourceView>
  );
}

const columns = (): readonly Column<DnsZone>[] => [
  { label: text('zone'), cell: ({ name }) => name },
  {
    label: text('servedBy'),
    cell: ({ nameServers, provider }) => nameServers.map(({ hostName }) => hostName).join(', ') || provider,
  },
  { label: text('addresses'), cell: ({ addresses }) => <span class="mono wrap">{addresses.join(', ')}</span> },
  { label: t('column.state'), cell: ({ state }) => <Status tone={tones[state]}>{text(state)}</Status> },
  {
    label: t('ingress.problem'),
    cell: ({ problems: [first] }) => <span class="wrap">{first ? detailText(first) : '–'}</span>,
  },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (zone) => (
      <>
        <button type="button" onClick={() => openDialog(() => <CheckZoneDialog zone={zone} />)}>
          {text('check')}
        </button>
        {zone.provider !== 'mesh' ? (
          <IfAllowed permission="ingress.set">
            <button type="button" onClick={() => openDialog(() => <ConnectZoneDialog zone={zone} />)}>
              {t('action.edit')}
            </button>
            <button
              type="button"
              class="danger"
              onClick={() => openDialog(() => <DisconnectZoneDialog zone={zone.name} />)}
            >
              {t('action.delete')}
            </button>
          </IfAllowed>
        ) : (
          <EditAndDelete
            edits="ingress.set"
            edit={() => <ServeZoneDialog zone={zone} />}
            deletes="ingress.set"
            title={`${t('action.delete')}: ${zone.name}`}
            description={text('deleteMesh')}
            onDelete={async () => {
              await call('deleteDnsZone', { params: { zone: zone.name } });
              refresh('listDnsZones');
            }}
          />
        )}
      </>
    ),
  },
];
