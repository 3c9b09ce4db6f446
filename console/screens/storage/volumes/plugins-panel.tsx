import { useState } from 'preact/hooks';
import type { PluginState, VolumePlugin } from '../../../../protocol/schemas/storage/volume-plugin.ts';
import { call } from '../../../api/client.ts';
import { can } from '../../../store/permissions.ts';
import { refresh } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { useVolumePlugins } from './use-volumes.ts';

const states: readonly PluginState[] = ['ready', 'missing', 'unresponsive'];

function hostsIn({ hosts }: VolumePlugin, wanted: PluginState) {
  const names = hosts.flatMap(({ hostName, state }) => (state === wanted ? hostName : []));
  return <span class="wrap">{names.sort().join(', ') || '–'}</span>;
}

/** Lists the allowed volume plugins with their hosts, and lets mesh admins change the list. */
export function PluginsPanel() {
  const { value: plugins } = useVolumePlugins();
  const canAllow = can('volume-plugin.allow');
  if (plugins === undefined || (plugins.length === 0 && !canAllow)) return null;
  const actions: Column<VolumePlugin> = {
    label: t('volume.disallowPlugin'),
    isActions: true,
    cell: ({ driver }) => (
      <button type="button" class="danger" onClick={() => openDialog(() => <DisallowDialog driver={driver} />)}>
        {t('volume.disallowPlugin')}
      </button>
    ),
  };
  const columns: readonly Column<VolumePlugin>[] = [
    { label: t('volume.driver'), cell: ({ driver }) => <span class="wrap">{driver}</span> },
    ...states.map((state) => ({
      label: t(`volume.plugin.${state}`),
      cell: (each: VolumePlugin) => hostsIn(each, state),
    })),
    ...(canAllow ? [actions] : []),
  ];
  return (
    <Panel
      title={t('volume.plugins')}
      isFlush
      actions={
        canAllow && (
          <button type="button" onClick={() => openDialog(AllowDialog)}>
            {t('volume.allowPlugin')}
          </button>
        )
      }
    >
      {plugins.length === 0 ? (
        <Empty title={t('volume.noPlugins')}>{t('volume.pluginsDescription')}</Empty>
      ) : (
        <Table caption={t('volume.plugins')} columns={columns} items={plugins} keyOf={({ driver }) => driver} />
      )}
    </Panel>
  );
}

function AllowDialog() {
  const [text, setText] = useState('');
  const driver = text.trim();
  const onSubmit = async (): Promise<void> => {
    await call('allowVolumePlugin', { params: { driver } });
    refresh('listVolumePlugins');
  };
  return (
    <ActionDialog
      title={t('volume.allowPlugin')}
      action={t('action.save')}
      canSubmit={driver !== ''}
      onSubmit={onSubmit}
    >
      <p>{t('volume.pluginsDescription')}</p>
      <TextField label={t('volume.driver')} placeholder="rclone" value={text} onText={setText} />
    </ActionDialog>
  );
}

function DisallowDialog({ driver }: { readonly driver: string }) {
  const onSubmit = async (): Promise<void> => {
    await call('disallowVolumePlugin', { params: { driver } });
    refresh('listVolumePlugins');
  };
  return (
    <ConfirmDialog
      title={t('volume.disallowTitle', { driver })}
      action={t('volume.disallowPlugin')}
      description={t('volume.disallowDescription')}
      onSubmit={onSubmit}
    />
  );
}
