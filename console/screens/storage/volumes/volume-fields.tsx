import { isAlive } from '../../../../protocol/foundation/host-status.ts';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import { failoverDelaysMs } from '../../../../protocol/storage/standby-age.ts';
import { writeDuration } from '../../../../protocol/units.ts';
import { useHosts } from '../../../store/lists.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ChoiceField } from '../../../ui/text-field.tsx';
import { type Preparation, PreparationFields } from '../../data/backups/backup-fields.tsx';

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
    .filter(({ id, status }) => isAlive(status) && id !== except)
    .map(({ id, name }) => ({ value: id, label: name }))
    .sort((a, b) => a.label.localeCompare(b.label, 'en', { numeric: true }));
  const none = { value: '', label: t(isRequired ? 'volume.chooseHost' : 'volume.anyHost') };
  return <ChoiceField label={t('host.one')} value={value} choices={[none, ...choices]} onChoice={onChoice} />;
}

export type VolumeSettings = Preparation &
  Pick<Volume, 'multiWriter' | 'failover' | 'backup' | 'standbyIntervalMs' | 'autoFailover' | 'failoverDelayMs'>;

interface SettingFieldsProps {
  readonly isRemote: boolean;
  readonly value: VolumeSettings;
  readonly onChange: (change: VolumeSettings) => void;
}

const INTERVALS_MS = [10_000, 30_000, 60_000, 300_000, 900_000, 3_600_000, 21_600_000, 86_400_000];
const DELAYS_MS = [30_000, 60_000, 120_000, 300_000, 600_000, 1_800_000];

function StandbyFields({
  value: { standbyIntervalMs = 0, autoFailover, failoverDelayMs = failoverDelaysMs.default },
  onChange,
}: Omit<SettingFieldsProps, 'isRemote'>) {
  const choices = [...new Set([0, ...INTERVALS_MS, standbyIntervalMs])]
    .sort((a, b) => a - b)
    .map((ms) => ({
      value: String(ms),
      label: ms === 0 ? t('standby.off') : t('standby.every', { interval: writeDuration(ms) }),
    }));
  const delaysMs = [...new Set([...DELAYS_MS, failoverDelayMs])].sort((a, b) => a - b);
  return (
    <>
      <ChoiceField
        label={t('standby.one')}
        hint={t('standby.hint')}
        value={String(standbyIntervalMs)}
        choices={choices}
        onChoice={(ms) => onChange({ standbyIntervalMs: Number(ms), ...(ms === '0' && { autoFailover: false }) })}
      />
      {standbyIntervalMs > 0 && (
        <CheckField
          label={t('standby.automatic')}
          isChecked={autoFailover === true}
          onCheck={(isOn) => onChange({ autoFailover: isOn })}
        />
      )}
      {autoFailover && (
        <ChoiceField
          label={t('standby.delay')}
          hint={t('standby.delayHint')}
          value={String(failoverDelayMs)}
          choices={delaysMs.map((ms) => ({ value: String(ms), label: writeDuration(ms) }))}
          onChoice={(ms) => onChange({ failoverDelayMs: Number(ms) })}
        />
      )}
    </>
  );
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
    {!isRemote && <PreparationFields value={{ backupMode: 'pause', ...value }} onChange={onChange} />}
    {!isRemote && <StandbyFields value={value} onChange={onChange} />}
    {isRemote && (
      <CheckField
        label={t('volume.failover')}
        isChecked={value.failover === true}
        onCheck={(failover) => onChange({ failover })}
      />
    )}
  </>
);
