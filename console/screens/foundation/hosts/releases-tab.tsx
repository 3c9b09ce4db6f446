import { useState } from 'preact/hooks';
import type { ReleaseArchive } from '../../../../protocol/schemas/fleet/release.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { refresh, useItem, useList } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { upgradeText as text } from '../../../text/upgrade-text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { Field } from '../../../ui/field.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';

interface Pinned {
  readonly pinned: string | null;
}

const keyOf = ({ sha256 }: ReleaseArchive) => sha256;

/** Lists the uploaded releases of Shoal, and lets an admin upgrade the mesh to one. */
export function ReleasesTab() {
  const key = useItem('getReleaseKey', { topics: ['members'] });
  return <ResourceView of={key}>{({ publicKey }) => <Releases pinned={publicKey} />}</ResourceView>;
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
      <Panel title={text('releases')} isFlush>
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
      <Panel
        title={text('key')}
        actions={
          <IfAllowed permission="release-key.set">
            <button type="button" onClick={() => openDialog(() => <KeyDialog pinned={pinned} />)}>
              {text('changeKey')}
            </button>
          </IfAllowed>
        }
      >
        <p class="wrap">{pinned === null ? text('noKey') : <code>{pinned}</code>}</p>
      </Panel>
    </div>
  );
}

function KeyDialog({ pinned }: Pinned) {
  const [key, setKey] = useState(pinned ?? '');
  const isValid = /^(RW[Q-T][A-Za-z0-9+/]{53})?$/.test(key.trim());
  const save = async () => {
    await call('setReleaseKey', { body: { publicKey: key.trim() || null } });
    refresh('getReleaseKey');
  };
  return (
    <ActionDialog title={text('changeKey')} action={text('save')} canSubmit={isValid} onSubmit={save}>
      <Field label={text('key')} hint={text('keyHint')} error={isValid ? undefined : text('invalidKey')} isWide>
        {(props) => (
          <input
            {...props}
            value={key}
            spellcheck={false}
            onInput={({ currentTarget }) => setKey(currentTarget.value)}
          />
        )}
      </Field>
    </ActionDialog>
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
