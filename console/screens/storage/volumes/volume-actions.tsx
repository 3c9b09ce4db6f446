import { useState } from 'preact/hooks';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import { isRemote } from '../../../../protocol/storage/volume-mounts.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { refresh } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { t } from '../../../text/text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { MoreMenu } from '../../../ui/menu.tsx';
import { stillRespondsWarning } from './still-responds-warning.ts';
import { volumeName } from './use-volumes.ts';
import { HostField, SettingFields, type VolumeSettings } from './volume-fields.tsx';

interface Props {
  readonly volume: Volume;
}

const paramsOf = ({ stack, name }: Volume) => ({ stack, volume: name });

/** The buttons that change a volume. */
export function VolumeActions({ volume }: Props) {
  const { status } = volume;
  const hasIdleCopy = !isRemote(volume) && status !== 'unplaced' && status !== 'busy';
  const item = (action: keyof typeof dialogs, isDanger = false) => {
    const Dialog = dialogs[action];
    return can(action) && { label: t(action), isDanger, onChoose: () => openDialog(() => <Dialog volume={volume} />) };
  };
  const shown = [item('volume.update'), hasIdleCopy && status === 'ready' && item('volume.move')];
  return (
    <>
      {shown.map(
        (each) =>
          each && (
            <button key={each.label} type="button" onClick={each.onChoose}>
              {each.label}
            </button>
          ),
      )}
      <MoreMenu
        name={volumeName(volume)}
        items={[hasIdleCopy && item('volume.reset', true), item('volume.delete', true)]}
      />
    </>
  );
}

const dialogs = { 'volume.update': Settings, 'volume.move': Move, 'volume.reset': Reset, 'volume.delete': Delete };

function Settings({ volume }: Props) {
  const [body, setBody] = useState<VolumeSettings>({});
  const onSubmit = async (): Promise<void> => {
    await call('updateVolume', { params: paramsOf(volume), body });
    refresh('getVolume');
  };
  return (
    <ActionDialog title={volumeName(volume)} action={t('action.save')} onSubmit={onSubmit}>
      <SettingFields
        isRemote={isRemote(volume)}
        value={{ ...volume, ...body }}
        onChange={(change) => setBody({ ...body, ...change })}
      />
    </ActionDialog>
  );
}

function Move({ volume }: Props) {
  const [to, setTo] = useState('');
  const onSubmit = async (): Promise<void> => {
    const { id } = await call('moveVolume', { params: paramsOf(volume), body: { to } });
    goTo(linkTo(['operations', id]));
  };
  return (
    <ActionDialog
      title={t('volume.moveTitle', { name: volumeName(volume) })}
      action={t('volume.move')}
      canSubmit={to !== ''}
      onSubmit={onSubmit}
    >
      <p>{t('volume.moveDescription')}</p>
      <HostField value={to} onChoice={setTo} except={volume.hostId} isRequired />
    </ActionDialog>
  );
}

function Reset({ volume }: Props) {
  const [to, setTo] = useState('');
  const onSubmit = async (): Promise<void> => {
    const { id } = await call('resetVolume', { params: paramsOf(volume), body: { to: to || undefined } });
    goTo(linkTo(['operations', id]));
  };
  return (
    <ConfirmDialog
      title={t('volume.resetTitle', { name: volumeName(volume) })}
      action={t('volume.reset')}
      description={t('volume.resetDescription') + stillRespondsWarning(volume)}
      name={volume.name}
      onSubmit={onSubmit}
    >
      <HostField value={to} onChoice={setTo} />
    </ConfirmDialog>
  );
}

function Delete({ volume }: Props) {
  const onSubmit = async (): Promise<void> => {
    await call('deleteVolume', { params: paramsOf(volume) });
    refresh('listVolumes');
    goTo(linkTo(['volumes']));
  };
  return (
    <ConfirmDialog
      title={t('volume.deleteTitle', { name: volumeName(volume) })}
      action={t('volume.delete')}
      description={
        volume.plugin
          ? t('volume.deletePluginDescription', { name: volume.dockerName ?? '' })
          : t(volume.nfs === undefined ? 'volume.deleteDescription' : 'volume.deleteNfsDescription')
      }
      name={volume.name}
      onSubmit={onSubmit}
    />
  );
}
