import { useState } from 'preact/hooks';
import { isName, isVolumeName } from '../../../../protocol/foundation/names.ts';
import { parseDriverOptions, parseNfsShare } from '../../../../protocol/storage/volume-mounts.ts';
import { call } from '../../../api/client.ts';
import { hostAndPath } from '../../../format/row-formats.ts';
import { linkTo } from '../../../store/link.ts';
import { goTo } from '../../../store/router.ts';
import { fieldText } from '../../../text/field-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { PairRows } from '../../workloads/fields/common-rows.tsx';
import { LineRows, ListField } from '../../workloads/fields/rows.tsx';
import { useVolumePlugins } from './use-volumes.ts';
import { HostField, SettingFields, type VolumeSettings } from './volume-fields.tsx';

const sources = ['empty', 'adopt', 'nfs', 'plugin'] as const;
const blank = {
  stack: '',
  name: '',
  source: 'empty',
  host: '',
  adopt: '',
  share: '',
  options: '',
  driver: '',
  driverOptions: '',
};
type Form = typeof blank & VolumeSettings;

/** Returns the request's fields for the chosen source, or undefined while they are incomplete. */
function sourceOf({
  source,
  host,
  adopt,
  share,
  options,
  driver,
  driverOptions,
  failover,
  standbyIntervalMs,
  autoFailover,
  failoverDelayMs,
}: Form) {
  const standby = standbyIntervalMs ? { standbyIntervalMs, autoFailover, failoverDelayMs } : {};
  if (source === 'empty') return host === '' ? standby : { host, ...standby };
  if (source === 'adopt')
    return host === '' || adopt.trim() === '' ? undefined : { host, adopt: adopt.trim(), ...standby };
  if (source === 'plugin') {
    const parsed = parseDriverOptions(driverOptions.split('\n'));
    return driver === '' || typeof parsed === 'number' ? undefined : { plugin: { driver, options: parsed }, failover };
  }
  const nfs = parseNfsShare(share.trim());
  const list = options.match(/[^\s,]+/g);
  return nfs && { nfs: list === null ? nfs : { ...nfs, options: [...list] }, failover };
}

/** Creates an empty volume, adopts a Docker volume, or adds an NFS share or a plugin volume. */
export function CreateDialog() {
  const [form, setForm] = useState<Form>(blank);
  const change = (fields: Partial<Form>) => setForm((before) => ({ ...before, ...fields }));
  const text = (field: keyof typeof blank, isValid = true) => ({
    value: form[field],
    error: isValid || form[field] === '' ? undefined : t('form.invalid'),
    onText: (value: string) => change({ [field]: value }),
  });
  const { stack, name, multiWriter, backup, backupMode, backupCommand } = form;
  const source = sourceOf(form);
  const onSubmit = async (): Promise<void> => {
    const { operationId } = await call('createVolume', {
      params: { stack },
      body: { name, multiWriter, backup, backupMode, backupCommand, ...source },
    });
    goTo(linkTo(operationId === undefined ? ['volumes', stack, name] : ['operations', operationId]));
  };
  return (
    <ActionDialog
      title={t('volume.create')}
      action={t('action.save')}
      canSubmit={isName(stack) && isVolumeName(name) && source !== undefined}
      onSubmit={onSubmit}
    >
      <TextField label={t('deploy.stack')} {...text('stack', isName(stack))} />
      <TextField label={t('form.name')} {...text('name', isVolumeName(name))} />
      <ChoiceField
        label={t('volume.source')}
        value={form.source}
        choices={sources.map((value) => ({ value, label: t(`volume.source.${value}`) }))}
        onChoice={(value) => change({ source: value })}
      />
      {form.source === 'plugin' ? (
        <>
          <FeatureLabel of="volume-plugins" />
          <DriverField value={form.driver} onChoice={(driver) => change({ driver })} />
          <PairRows
            label={t('volume.driverOptions')}
            hint={t('volume.driverOptionsHint')}
            {...text('driverOptions', typeof parseDriverOptions(form.driverOptions.split('\n')) !== 'number')}
          />
        </>
      ) : form.source === 'nfs' ? (
        <>
          <FeatureLabel of="nfs" />
          <LineRows
            isSingle
            format={hostAndPath}
            columns={() => [
              { key: 'host', label: fieldText('server') },
              { key: 'path', label: fieldText('path'), placeholder: '/exports/data' },
            ]}
            label={t('volume.source.nfs')}
            {...text('share', source !== undefined)}
          />
          <ListField
            suggestions={['nfsvers=4', 'nfsvers=3', 'hard', 'soft', 'noatime']}
            label={t('volume.nfsOptions')}
            placeholder="nfsvers=4"
            {...text('options')}
          />
        </>
      ) : (
        <HostField value={form.host} isRequired={form.source === 'adopt'} onChoice={(host) => change({ host })} />
      )}
      {form.source === 'adopt' && <TextField label={t('volume.dockerName')} {...text('adopt')} />}
      <SettingFields isRemote={form.source === 'nfs' || form.source === 'plugin'} value={form} onChange={change} />
    </ActionDialog>
  );
}

function DriverField({ value, onChoice }: { readonly value: string; readonly onChoice: (driver: string) => void }) {
  const { value: plugins } = useVolumePlugins();
  const choices = (plugins ?? []).map(({ name }) => ({ value: name, label: name }));
  return (
    <ChoiceField
      label={t('volume.driver')}
      hint={plugins?.length === 0 ? t('volume.noPlugins') : undefined}
      value={value}
      choices={[{ value: '', label: t('volume.chooseDriver') }, ...choices]}
      onChoice={onChoice}
    />
  );
}
