import type { Volume } from '../../../protocol/schemas/volume.ts';
import { useHosts } from '../../store/lists.ts';
import { t } from '../../text/text.ts';
import { CheckField } from '../../ui/check-field.tsx';
import { ChoiceField } from '../../ui/text-field.tsx';

interface HostFieldProps {
  /** A host's id, or an empty string. */
  readonly value: string;
  readonly onChoice: (hostId: string) => void;
  readonly isRequired?: boolean;
  readonly except?: string | undefined;
}

/** Chooses one of the live hosts. */
export function HostField({ value, onChoice, isRequired, except }: HostFieldProps) {
  const { value: hosts = [] } = useHosts();
  const choices = hosts
    .filter(({ id, status }) => status === 'alive' && id !== except)
    .map(({ id, name }) => ({ value: id, label: name }))
    .sort((a, b) => a.label.localeCompare(b.label, 'en', { numeric: true }));
  const none = { value: '', label: t(isRequired ? 'volume.chooseHost' : 'volume.anyHost') };
  return <ChoiceField label={t('host.one')} value={value} choices={[none, ...choices]} onChoice={onChoice} />;
}

export type VolumeSettings = Pick<Volume, 'multiWriter' | 'failover' | 'backup'>;

interface SettingFieldsProps {
  readonly isRemote: boolean;
  readonly value: VolumeSettings;
  readonly onChange: (change: VolumeSettings) => void;
}

export const SettingFields = ({ isRemote, value, onChange }: SettingFieldsProps) => (
  <>
    <CheckField
      label={t('volume.multiWriter')}
      isChecked={value.multiWriter === true}
      onCheck={(multiWriter) => onChange({ multiWriter })}
    />
    {!isRemote && (
      <CheckField
        label={t('volume.backup')}
        isChecked={value.backup !== false}
        onCheck={(backup) => onChange({ backup })}
      />
    )}
    {isRemote && (
      <CheckField
        label={t('volume.failover')}
        isChecked={value.failover === true}
        onCheck={(failover) => onChange({ failover })}
      />
    )}
  </>
);
