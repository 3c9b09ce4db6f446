import type { HostPath } from '../../../../protocol/schemas/traffic/nat-paths.ts';
import { pathText } from '../../../text/path-text.ts';
import { Panel } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';

/** Shows how a host behind NAT reaches the other such hosts. */
export function PathsPanel({ paths }: { readonly paths: readonly HostPath[] }) {
  const columns: readonly Column<HostPath>[] = [
    { label: pathText('host'), cell: ({ hostName }) => hostName },
    {
      label: pathText('path'),
      cell: ({ kind, relayName: relay = '' }) => (
        <Status tone={kind === 'none' ? 'bad' : 'ok'}>{pathText(kind, { relay })}</Status>
      ),
    },
  ];
  return (
    <Panel title={pathText('title')} isFlush>
      <Table caption={pathText('title')} columns={columns} items={paths} keyOf={({ hostName }) => hostName} />
    </Panel>
  );
}
