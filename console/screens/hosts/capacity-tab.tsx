import { useState } from 'preact/hooks';
import type { ApiQuery } from '../../../protocol/api-client.ts';
import type { CapacityResponse } from '../../../protocol/schemas/capacity.ts';
import { formatBytes, parseBytes, parseCores } from '../../../protocol/units.ts';
import { linkTo } from '../../store/link.ts';
import { useApps, useClusters } from '../../store/lists.ts';
import { useItem } from '../../store/resource.ts';
import { route, setQuery } from '../../store/router.ts';
import { detailText, t } from '../../text/text.ts';
import { Meter } from '../../ui/meter.tsx';
import { Panel } from '../../ui/panel.tsx';
import { ReadingView } from '../../ui/reading.tsx';
import { Status } from '../../ui/status.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { ChoiceField, TextField } from '../../ui/text-field.tsx';

/** Estimates how many more replicas of a size or an app fit on each host, and what limits it. Nothing is reserved. */
export function CapacityTab() {
  const { query } = route.value;
  const cluster = query.get('cluster') ?? 'default';
  const app = query.get('app') ?? '';
  const [memory, setMemory] = useState('256m');
  const [cpu, setCpu] = useState('');
  const { value: clusters = [] } = useClusters();
  const { value: apps = [] } = useApps();
  const memoryBytes = parseBytes(memory);
  const cpuMilli = cpu.trim() === '' ? 0 : parseCores(cpu);
  const names = [...new Set(['default', cluster, ...clusters.map(({ name }) => name)])];
  const size = app === '' ? { memoryBytes, cpuMilli: cpuMilli || undefined } : { app };
  const isRead = app !== '' || (memoryBytes !== undefined && cpuMilli !== undefined);
  return (
    <div class="stack">
      <Panel title={t('room.question')}>
        <div class="form-grid">
          <ChoiceField
            label={t('room.of')}
            value={app}
            choices={[
              { value: '', word: t('room.size') },
              ...apps
                .filter(({ latestVersion }) => latestVersion > 0)
                .map(({ group, name }) => ({ value: `${group}/${name}`, word: `${group}/${name}` })),
            ]}
            onChoice={(value) => setQuery({ app: value })}
          />
          {app === '' && (
            <>
              <TextField
                label={t('capacity.memory')}
                fault={memoryBytes === undefined ? t('form.unreadable') : undefined}
                value={memory}
                onText={setMemory}
              />
              <TextField
                label={t('capacity.cpu')}
                hint={t('deploy.cpuHint')}
                fault={cpuMilli === undefined ? t('form.unreadable') : undefined}
                value={cpu}
                onText={setCpu}
              />
            </>
          )}
          <ChoiceField
            label={t('cluster.one')}
            value={cluster}
            choices={names.map((name) => ({ value: name, word: name }))}
            onChoice={(value) => setQuery({ cluster: value })}
          />
        </div>
      </Panel>
      {isRead && <Answer query={{ ...size, cluster }} />}
    </div>
  );
}

function Answer({ query }: { readonly query: ApiQuery<'getCapacity'> }) {
  const reading = useItem('getCapacity', { query, topics: ['hosts', 'containers', 'apps'] });
  return (
    <ReadingView of={reading}>
      {({ total, hosts }) => (
        <Panel
          title={t('room.answer', { total })}
          isFlush
          actions={<span class="muted small">{t('room.notReserved')}</span>}
        >
          <Table
            caption={t('room.answer', { total })}
            columns={columns()}
            items={hosts.toSorted((a, b) => b.replicas - a.replicas || (a.hostName < b.hostName ? -1 : 1))}
            keyOf={({ hostId }) => hostId}
          />
        </Panel>
      )}
    </ReadingView>
  );
}

type HostCapacity = CapacityResponse['hosts'][number];

const columns = (): readonly Column<HostCapacity>[] => [
  { label: t('host.one'), cell: ({ hostId, hostName }) => <a href={linkTo(['hosts', hostId])}>{hostName}</a> },
  { label: t('column.zone'), cell: ({ zone }) => zone || '–' },
  {
    label: t('room.fits'),
    isNumber: true,
    cell: ({ replicas }) => <Status tone={replicas > 0 ? 'ok' : 'warn'}>{replicas}</Status>,
  },
  {
    label: t('room.limit'),
    cell: ({ rule, ...row }) => (
      <span class="wrap">
        <code>{rule}</code> <span class="muted small">{detailText(row)}</span>
      </span>
    ),
  },
  {
    label: t('capacity.memory'),
    cell: ({ promisedBytes, heldBytes, allocatableBytes }) => (
      <Meter
        label={t('capacity.memory')}
        used={promisedBytes}
        held={heldBytes}
        total={allocatableBytes}
        words={t('capacity.of', { used: formatBytes(promisedBytes), total: formatBytes(allocatableBytes) })}
      />
    ),
  },
];
