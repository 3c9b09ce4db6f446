import type { ReleaseArchive } from '../../../protocol/schemas/release.ts';
import { formatBytes } from '../../../protocol/units.ts';
import { call } from '../../api/client.ts';
import { linkTo } from '../../store/link.ts';
import { useList } from '../../store/resource.ts';
import { goTo } from '../../store/router.ts';
import { upgradeText as text } from '../../text/upgrade-text.ts';
import { ActionDialog, openDialog } from '../../ui/dialog.tsx';
import { IfAllowed } from '../../ui/if-allowed.tsx';
import { Panel } from '../../ui/panel.tsx';
import { ResourceView } from '../../ui/resource-view.tsx';
import { type Column, Table } from '../../ui/table.tsx';

const keyOf = ({ sha256 }: ReleaseArchive) => sha256;

/** Lists the uploaded releases of Shoal, and lets an admin upgrade the mesh to one. */
export function ReleasesTab() {
  const archives = useList('listReleases', { topics: ['members'], keyOf });
  const columns: readonly Column<ReleaseArchive>[] = [
    { label: text('release'), cell: ({ id }) => id },
    { label: text('archive'), cell: ({ platform, sizeBytes }) => `${platform}, ${formatBytes(sizeBytes)}` },
    {
      label: text('upgrade'),
      cell: ({ id }) => (
        <IfAllowed permission="mesh-upgrade.start">
          <button type="button" onClick={() => openDialog(() => <UpgradeDialog release={id} />)}>
            {text('upgrade')}
          </button>
        </IfAllowed>
      ),
    },
  ];
  return (
    <Panel title={text('releases')} isFlush>
      <p class="panel-body muted">
        {text('toUpload')} <code>shoal mesh release add RELEASE</code>
      </p>
      <ResourceView of={archives}>
        {(items) =>
          items.length > 0 && <Table caption={text('releases')} columns={columns} items={items} keyOf={keyOf} />
        }
      </ResourceView>
    </Panel>
  );
}

const UpgradeDialog = ({ release }: { readonly release: string }) => (
  <ActionDialog
    title={`${text('upgrade')}: ${release}`}
    action={text('upgrade')}
    onSubmit={async () => goTo(linkTo(['operations', (await call('upgradeMesh', { body: { release } })).id]))}
  >
    <p>{text('upgradeDescription')}</p>
  </ActionDialog>
);
