import { useState } from 'preact/hooks';
import type { ReleaseArchive } from '../../../../protocol/schemas/fleet/release.ts';
import { releaseKey } from '../../../../protocol/schemas/fleet/release.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { useItem, useList } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { upgradeText as text } from '../../../text/upgrade-text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { ResourcePanel } from '../resources/resource-panel.tsx';

interface Pinned {
  readonly pinned: string | null;
}

const keyOf = ({ sha256 }: ReleaseArchive) => sha256;

/** Lists the uploaded releases of Shoal, and lets an admin upgrade the mesh to one. */
export function ReleasesTab() {
  const settings = useItem('getSettings', { topics: ['hosts'] });
  return (
    <ResourceView of={settings}>{(all) => <Releases pinned={all['release-key']?.publicKey ?? null} />}</ResourceView>
  );
}

function Releases({ pinned }: Pinned) {
  const archives = useList('listReleases', { topics: ['members'], keyOf });
  const columns: readonly Column<ReleaseArchive>[] = [
    { label: text('release'), cell: ({ id }) => id },
    { label: text('archive'), cell: ({ platform, sizeBytes }) => `${platform}, ${formatBytes(sizeBytes)}` },
    { label: text('signature'), cell: ({ signedBy }) => text(signedBy === pinned ? 'verified' : 'unverified') },
    {
      label: text('upgrade'),
      isActions: true,
      cell: ({ id }) => (
        <IfAllowed permission="mesh-upgrade.start">
          <button type="button" onClick={() => openDialog(() => <UpgradeDialog release={id} pinned={pinned} />)}>
            {text('upgrade')}
          </button>
        </IfAllowed>
      ),
    },
  ];
  const upload = (
    <p>
      {text('toUpload')} <code>shoal mesh release add RELEASE</code>
    </p>
  );
  return (
    <div class="column">
      <Panel title={text('releases')} badge={<FeatureLabel of="mesh-upgrades" />} isFlush>
        <ResourceView of={archives}>
          {(items) =>
            items.length === 0 ? (
              <Empty icon="operations" title={text('none')}>
                {upload}
              </Empty>
            ) : (
              <>
                <Table caption={text('releases')} columns={columns} items={items} keyOf={keyOf} />
                <div class="panel-body muted">{upload}</div>
              </>
            )
          }
        </ResourceView>
      </Panel>
      <ResourcePanel kind={releaseKey} />
    </div>
  );
}

function UpgradeDialog({ release, pinned }: Pinned & { readonly release: string }) {
  const [allowDowngrade, setAllowDowngrade] = useState(false);
  const [allowUnverified, setAllowUnverified] = useState(false);
  const body = { release, allowDowngrade, allowUnverified };
  return (
    <ActionDialog
      title={`${text('upgrade')}: ${release}`}
      action={text('upgrade')}
      onSubmit={async () => goTo(linkTo(['operations', (await call('upgradeMesh', { body })).id]))}
    >
      <p>{text('upgradeDescription')}</p>
      {pinned === null ? (
        <p>{text('noKey')}</p>
      ) : (
        <CheckField label={text('allowUnverified')} isChecked={allowUnverified} onCheck={setAllowUnverified} />
      )}
      <CheckField label={text('allowDowngrade')} isChecked={allowDowngrade} onCheck={setAllowDowngrade} />
    </ActionDialog>
  );
}
