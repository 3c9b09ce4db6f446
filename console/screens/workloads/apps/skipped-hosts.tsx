import type { SkippedHost } from '../../../../protocol/schemas/foundation/operation.ts';
import { t } from '../../../text/text.ts';
import { MessageText } from '../../../ui/message-text.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { type Column, Table } from '../../../ui/table.tsx';

/** Lists the eligible hosts that cannot take their replica of a global app, and why. */
export function SkippedHosts({ skipped = [] }: { readonly skipped: readonly SkippedHost[] | undefined }) {
  if (skipped.length === 0) return null;
  const columns: readonly Column<SkippedHost>[] = [
    { label: t('host.one'), cell: ({ hostName }) => hostName },
    {
      label: t('app.skippedWhy'),
      cell: ({ rule, detail = rule, codedDetail }) => <MessageText of={{ detail, codedDetail }} />,
    },
  ];
  return (
    <Panel title={t('app.skipped')} isFlush>
      <Table caption={t('app.skipped')} columns={columns} items={skipped} keyOf={({ hostId }) => hostId} />
    </Panel>
  );
}
