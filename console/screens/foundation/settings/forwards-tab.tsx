import type { LogForward } from '../../../../protocol/schemas/inspection/log-forward.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { refresh, useList } from '../../../store/resource.ts';
import { route } from '../../../store/router.ts';
import { detailText, language, t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { EditAndDelete } from '../../../ui/edit-and-delete.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { ForwardDialog } from './forward-dialog.tsx';
import { forwardState, hostForwardState, scopeText } from './forward-draft.ts';

/** Forwarding progress has no change notifications, so it is polled. Each request queries every host. */
const POLL_MS = 3_000;

type HostState = LogForward['hosts'][number];

/** Lists the log forwards, and the per-host status of the one that the URL selects. */
export function ForwardsTab() {
  const result = useList('listLogForwards', { pollMs: POLL_MS, keyOf: ({ name }) => name });
  return (
    <ResourceView of={result}>
      {(forwards) => {
        const wanted = route.value.query.get('forward');
        const chosen = forwards.find(({ name }) => name === wanted) ?? forwards[0];
        return (
          <div class="column">
            <Panel
              title={t('forward.many')}
              isFlush
              actions={
                <IfAllowed permission="log-forward.put">
                  <button type="button" onClick={() => openDialog(() => <ForwardDialog />)}>
                    {t('forward.add')}
                  </button>
                </IfAllowed>
              }
            >
              {forwards.length === 0 ? (
                <Empty icon="events" title={t('forward.none')}>
                  {t('forward.noneDescription')}
                </Empty>
              ) : (
                <Table
                  caption={t('forward.many')}
                  columns={columns(chosen?.name)}
                  items={forwards}
                  keyOf={({ name }) => name}
                />
              )}
            </Panel>
            {chosen !== undefined && <HostsPanel key={chosen.name} forward={chosen} />}
          </div>
        );
      }}
    </ResourceView>
  );
}

const count = (lines: number): string => lines.toLocaleString(language.value);
const sum = ({ hosts }: LogForward, of: (host: HostState) => number): number =>
  hosts.reduce((total, host) => total + of(host), 0);

function ScopeLabel({ scope }: Pick<LogForward, 'scope'>) {
  const text = scopeText(scope);
  if (text === '') return t('forward.all');
  return scope.app === undefined ? t('forward.allOf', { stack: text }) : text;
}

const columns = (chosen: string | undefined): readonly Column<LogForward>[] => [
  {
    label: t('form.name'),
    cell: ({ name }) => (
      <a href={linkTo(['settings'], { tab: 'forwarding', forward: name })} aria-current={name === chosen || undefined}>
        {name}
      </a>
    ),
  },
  { label: t('forward.to'), cell: ({ url }) => <span class="wrap">{url}</span> },
  { label: t('forward.logs'), cell: ({ scope }) => <ScopeLabel scope={scope} /> },
  {
    label: t('column.state'),
    cell: (forward) => {
      const { tone, label } = forwardState(forward);
      return <Status tone={tone}>{t(label)}</Status>;
    },
  },
  {
    label: t('forward.sentLines'),
    isNumber: true,
    cell: (forward) => count(sum(forward, ({ sentLines }) => sentLines)),
  },
  {
    label: t('forward.droppedLines'),
    isNumber: true,
    cell: (forward) => count(sum(forward, ({ droppedLines }) => droppedLines)),
  },
  {
    label: t('forward.waiting'),
    isNumber: true,
    cell: (forward) => formatBytes(sum(forward, ({ waitingBytes }) => waitingBytes)),
  },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (forward) => (
      <EditAndDelete
        edits="log-forward.put"
        deletes="log-forward.delete"
        edit={() => <ForwardDialog forward={forward} />}
        title={t('forward.deleteTitle', { name: forward.name })}
        description={t('forward.deleteDescription')}
        onDelete={async () => {
          await call('deleteLogForward', { params: { forward: forward.name } });
          refresh('listLogForwards');
        }}
      />
    ),
  },
];

function HostsPanel({ forward }: { readonly forward: LogForward }) {
  const { name, url, headerName, verify, caPem, updatedAt, updatedBy, hosts, missing } = forward;
  return (
    <Panel title={t('forward.hosts', { name })} isFlush>
      <div class="panel-body column-tight">
        <Facts
          facts={[
            [t('forward.to'), <code key="to">{url}</code>],
            ...(headerName === undefined ? [] : [[t('forward.headerName'), headerName] as const]),
            ...(verify ? [] : [[t('forward.certificate'), t('forward.unverified')] as const]),
            ...(caPem === undefined ? [] : [[t('forward.ca'), t('forward.caOwn')] as const]),
            [t('column.changed'), <Age key="changed" at={updatedAt} />],
            [t('column.by'), updatedBy],
          ]}
        />
        {missing.map(({ hostId, hostName, code }) => (
          <p key={hostId} class="note" role="status">
            {t('forward.missing', { host: hostName, code })}
          </p>
        ))}
      </div>
      {hosts.length > 0 && (
        <Table
          caption={t('forward.hosts', { name })}
          columns={hostColumns()}
          items={hosts}
          keyOf={({ hostId }) => hostId}
        />
      )}
    </Panel>
  );
}

const hostColumns = (): readonly Column<HostState>[] => [
  { label: t('host.one'), cell: ({ hostId, hostName }) => <a href={linkTo(['hosts', hostId])}>{hostName}</a> },
  {
    label: t('column.state'),
    cell: (host) => {
      const { tone, label } = hostForwardState(host);
      return <Status tone={tone}>{t(label)}</Status>;
    },
  },
  { label: t('forward.sentLines'), isNumber: true, cell: ({ sentLines }) => count(sentLines) },
  { label: t('forward.droppedLines'), isNumber: true, cell: ({ droppedLines }) => count(droppedLines) },
  { label: t('forward.waiting'), isNumber: true, cell: ({ waitingBytes }) => formatBytes(waitingBytes) },
  { label: t('forward.error'), cell: (state) => <span class="wrap">{detailText(state) || '–'}</span> },
];
