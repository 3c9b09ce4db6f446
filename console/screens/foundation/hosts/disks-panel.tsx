import { useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { DiskPart, DiskUsage, FileSystemUsage } from '../../../../protocol/schemas/storage/disk-usage.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { problemOf } from '../../../api/problem.ts';
import { diskText } from '../../../text/disk-text.ts';
import { Meter } from '../../../ui/meter.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { type Column, Table } from '../../../ui/table.tsx';

/** Shows what uses a host's disks. It measures only on request, because the host walks its files. */
export function DisksPanel({ hostId }: { readonly hostId: string }) {
  const [result, setResult] = useState<{ usage?: DiskUsage; problem?: Problem }>({});
  const [isBusy, setBusy] = useState(false);
  const measure = async () => {
    setBusy(true);
    setResult(
      await call('getDiskUsage', { query: { host: hostId } }).then(
        (usage) => ({ usage }),
        (error: unknown) => ({ problem: problemOf(error) }),
      ),
    );
    setBusy(false);
  };
  const { usage, problem } = result;
  const { disks = [], unmeasured = [] } = usage?.hosts[0] ?? {};
  const notices = [
    ...unmeasured.map((what) => diskText('unmeasured', { what })),
    ...(usage?.missing ?? []).map(({ hostName, code }) => diskText('missing', { host: hostName, code })),
  ];
  return (
    <Panel
      title={diskText('title')}
      actions={
        <button type="button" disabled={isBusy} onClick={() => void measure()}>
          {diskText('measure')}
        </button>
      }
    >
      <div class="column">
        <p class="muted" role="status">
          {diskText(isBusy ? 'measuring' : 'hint')}
        </p>
        {problem !== undefined && <ProblemBox problem={problem} />}
        <Notices of={notices.map((detail) => ({ detail }))} />
        {disks.map((disk) => (
          <DiskView key={disk.path} disk={disk} />
        ))}
      </div>
    </Panel>
  );
}

function DiskView({ disk }: { readonly disk: FileSystemUsage }) {
  const { path, usedBytes, freeBytes, totalBytes } = disk;
  const sizes = { used: formatBytes(usedBytes), total: formatBytes(totalBytes), free: formatBytes(freeBytes) };
  const columns: readonly Column<DiskPart>[] = [
    { label: diskText('usedBy'), cell: ({ kind }) => diskText(kind) },
    { label: diskText('name'), cell: ({ name }) => <span class="wrap">{name}</span> },
    { label: diskText('size'), isNumber: true, cell: ({ sizeBytes }) => formatBytes(sizeBytes) },
    {
      label: diskText('automatic'),
      isNumber: true,
      cell: ({ automaticBytes }) => (automaticBytes > 0 ? formatBytes(automaticBytes) : '–'),
    },
    { label: diskText('command'), cell: ({ command }) => command && <code class="wrap">{command}</code> },
  ];
  return (
    <div class="column-tight">
      <h3 class="mono">{path}</h3>
      <Meter label={path} used={usedBytes} total={usedBytes + freeBytes} text={diskText('sizes', sizes)} />
      {disk.isEstimate && <p class="muted small">{diskText('estimate')}</p>}
      <Table caption={path} columns={columns} items={disk.parts} keyOf={(part) => String(disk.parts.indexOf(part))} />
    </div>
  );
}
