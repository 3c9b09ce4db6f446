import { msg } from '../../../../protocol/messages/message.ts';
import type { FloatingAddress } from '../../../../protocol/schemas/traffic/floating.ts';
import { parseFloatingPort } from '../../../../protocol/traffic/floating-ports.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { call } from '../../../api/client.ts';
import { FieldReader, words } from '../../../format/field-reader.ts';
import { route } from '../../../format/row-formats.ts';
import { useApps } from '../../../store/lists.ts';
import { can } from '../../../store/permissions.ts';
import { refresh, useItem } from '../../../store/resource.ts';
import { fieldText } from '../../../text/field-text.ts';
import { floatingText } from '../../../text/floating-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { EditAndDelete } from '../../../ui/edit-and-delete.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { POLL_MS } from '../../traffic/network/display.ts';
import { useForm } from '../../traffic/network/use-form.ts';
import { asChoices } from '../../workloads/fields/common-rows.tsx';
import { checkPort } from '../../workloads/fields/route-rows.tsx';
import { LineRows } from '../../workloads/fields/rows.tsx';

const INGRESS = 'ingress';
const targetOf = ({ stack, app }: FloatingAddress) => (stack ? `${stack}/${app}` : INGRESS);
const controlOf = ({ pointer }: { readonly pointer: string }) => /^\/(address|ports)\b/.exec(pointer)?.[1];
const reload = () => refresh('getFloatingAddresses');

/** Shows the host that holds each floating address, if the mesh has a range. */
export function FloatingPanel() {
  const take = (
    <IfAllowed permission="route.put">
      <button type="button" onClick={() => openDialog(() => <AddressDialog />)}>
        {floatingText('take')}
      </button>
    </IfAllowed>
  );
  return (
    <ResourceView of={useItem('getFloatingAddresses', { topics: ['hosts'], pollMs: POLL_MS })}>
      {({ range, items }) =>
        (range !== undefined || items.length > 0) && (
          <Panel title={floatingText('title')} badge={<FeatureLabel of="floating" />} isFlush actions={take}>
            {items.length === 0 ? (
              <Empty title={floatingText('none')} />
            ) : (
              <Table caption={floatingText('title')} columns={columns()} items={items} keyOf={targetOf} />
            )}
          </Panel>
        )
      }
    </ResourceView>
  );
}

const columns = (): readonly Column<FloatingAddress>[] => [
  { label: t('column.address'), cell: ({ address }) => <span class="mono">{address}</span> },
  { label: floatingText('target'), cell: targetOf },
  { label: floatingText('ports'), cell: ({ ports }) => ports.map(formatRoute).join(', ') || floatingText('allRoutes') },
  {
    label: t('column.state'),
    cell: ({ state }) => (
      <Status tone={state === 'held' ? 'ok' : state === 'unknown' ? 'warn' : 'bad'}>{floatingText(state)}</Status>
    ),
  },
  { label: floatingText('holder'), cell: ({ holders }) => holders.join(', ') || '–' },
  {
    label: t('ingress.problem'),
    cell: ({ problems }) =>
      problems.length === 0
        ? '–'
        : problems.map((each) => (
            <p key={each.detail} class="wrap">
              <MessageText of={each} />
            </p>
          )),
  },
  { label: t('column.actions'), isActions: true, cell: (item) => <Actions item={item} /> },
];

function Actions({ item }: { readonly item: FloatingAddress }) {
  const { stack, app, address } = item;
  return (
    <EditAndDelete
      edits={stack ? 'route.put' : 'ingress.put'}
      deletes={stack ? 'route.delete' : 'ingress.put'}
      edit={() => <AddressDialog item={item} />}
      title={`${floatingText('release')} ${address}`}
      description={floatingText('releaseHint')}
      onDelete={async () => {
        await call('releaseFloatingAddress', { query: { stack, app } });
        reload();
      }}
    />
  );
}

function AddressDialog({ item }: { readonly item?: FloatingAddress }) {
  const { draft, bind, submit } = useForm({
    target: item ? targetOf(item) : can('ingress.put') ? INGRESS : '',
    address: item === undefined || item.state === 'conflict' ? '' : item.address,
    ports: item?.ports.map(formatRoute).join('\n') ?? '',
  });
  const reader = new FieldReader();
  const targets = [
    can('ingress.put')
      ? { value: INGRESS, label: floatingText('allRoutes') }
      : { value: '', label: fieldText('select') },
    ...asChoices((useApps().value ?? []).map(({ stack, name }) => `${stack}/${name}`)),
  ];
  const isIngress = draft.target.trim() === INGRESS;
  const [, stack = '', app = ''] = /^([^/]+)\/([^/]+)$/.exec(draft.target.trim()) ?? [];
  if (!isIngress) reader.required('target', app);
  const ports = words(isIngress ? '' : reader.required('ports', draft.ports)).flatMap((text) => {
    const port = parseFloatingPort(text);
    if (port === undefined) reader.refuse('ports', msg('floating.port-invalid', { text }));
    return port ?? [];
  });
  const value = draft.address.trim() === '' ? {} : { address: draft.address.trim() };
  const send = async (body: typeof value) => {
    await call('takeFloatingAddress', isIngress ? { body } : { query: { stack, app }, body: { ...body, ports } });
    reload();
  };
  const onSubmit = () => submit({ value, faults: reader.faults }, send, controlOf);
  return (
    <ActionDialog title={item ? targetOf(item) : floatingText('take')} action={t('action.save')} onSubmit={onSubmit}>
      {!item && (
        <ChoiceField
          label={floatingText('target')}
          choices={targets}
          {...bind('target')}
          onChoice={bind('target').onText}
        />
      )}
      {!isIngress && (
        <LineRows
          add={fieldText('addPort')}
          format={route}
          newRow={{ protocol: 'tcp' }}
          columns={() => [
            { key: 'targetPort', label: fieldText('containerPort'), check: checkPort, isRequired: true },
            { key: 'port', label: fieldText('publicPort'), check: checkPort },
            { key: 'protocol', label: fieldText('protocol'), choices: asChoices(['tcp', 'udp']), isNarrow: true },
          ]}
          label={floatingText('ports')}
          {...bind('ports')}
        />
      )}
      <TextField label={t('column.address')} hint={floatingText('addressHint')} {...bind('address')} />
    </ActionDialog>
  );
}
