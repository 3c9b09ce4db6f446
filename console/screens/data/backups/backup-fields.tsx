import { useReducer, useState } from 'preact/hooks';
import { shellQuote } from '../../../../protocol/foundation/shell-quote.ts';
import type { Backup } from '../../../../protocol/schemas/data/backups/backup.ts';
import { IN_MESH } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import { splitCommand } from '../../../../protocol/workloads/split-command.ts';
import { can } from '../../../store/permissions.ts';
import { backupText as text } from '../../../text/backup-text.ts';
import { fieldText } from '../../../text/field-text.ts';
import { forkText } from '../../../text/fork-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { Field } from '../../../ui/field.tsx';
import { ChoiceField } from '../../../ui/text-field.tsx';
import { useVolumes } from '../../storage/volumes/use-volumes.ts';
import { SecretNames } from '../../workloads/fields/common-rows.tsx';
import { QuantityField } from '../../workloads/fields/quantity-field.tsx';
import { type Choice, ListField } from '../../workloads/fields/rows.tsx';
import { placeLabel, useBackupTargets } from './display.tsx';
import { type DrillDraft, isOptionalDuration } from './restore-draft.ts';

interface Control<Value, Change = Partial<Value>> {
  readonly value: Value;
  readonly onChange: (change: Change) => void;
}

type Selection = Control<readonly string[], string[]>;

/** Selects any number of choices. */
export const CheckList = ({
  label,
  choices,
  value,
  onChange,
}: Selection & { readonly label: string; readonly choices: readonly Choice[] }) => (
  <fieldset class="field rows">
    <legend>{label}</legend>
    {choices.map((choice) => (
      <CheckField
        key={choice.value}
        label={choice.label}
        isChecked={value.includes(choice.value)}
        onCheck={(isChecked) =>
          onChange(isChecked ? [...value, choice.value] : value.filter((each) => each !== choice.value))
        }
      />
    ))}
  </fieldset>
);

const placeChoices = (names: readonly string[]) =>
  [...new Set(names)].map((value) => ({ value, label: placeLabel(value) }));

/** Lets a mesh admin choose where backups are stored. */
export function PlacesField(props: Selection) {
  const targets = useBackupTargets().value?.map(({ name }) => name) ?? [];
  return <CheckList {...props} label={text('places')} choices={placeChoices([IN_MESH, ...targets, ...props.value])} />;
}

/** Chooses the place to read from, if the backup is in several. */
export const SourceField = ({ places, value, onChange }: Control<string> & Pick<Backup, 'places'>) =>
  places.length > 1 && (
    <ChoiceField
      label={text('place')}
      value={value}
      choices={[{ value: '', label: fieldText('automatic') }, ...placeChoices(places)]}
      onChoice={onChange}
    />
  );

/** Limits the backups of a stack to some of its data, with one name on each line. */
export function OnlyField({ stack, value, onChange }: Control<string> & { readonly stack: string }) {
  const names = useVolumes({ stack }).value?.map(({ name }) => name);
  return <ListField label={text('only')} suggestions={names} value={value} onText={onChange} />;
}

export type Preparation = Pick<Volume, 'backupMode' | 'backupCommand'>;

const modes = ['pause', 'stop', 'live'] as const;

/** Sets how a backup makes the data consistent. Until a mode is chosen, each volume has its own. */
export function PreparationFields({ value: { backupMode, backupCommand = [] }, onChange }: Control<Preparation>) {
  const [line, setLine] = useState(
    backupCommand.map((arg) => (/^[\w./=-]+$/.test(arg) ? arg : shellQuote(arg))).join(' '),
  );
  const onInput = (input: HTMLInputElement): void => {
    const args = splitCommand(input.value);
    setLine(input.value);
    // The browser does not submit the form while a quote is open.
    input.setCustomValidity(args ? '' : t('form.invalid'));
    if (args) onChange({ backupCommand: [...args] });
  };
  const offered = backupMode ? modes : (['volume', ...modes] as const);
  return (
    <>
      <ChoiceField
        label={text('mode')}
        value={backupMode ?? 'volume'}
        choices={offered.map((value) => ({ value, label: text(`mode.${value}`) }))}
        onChoice={(chosen) => onChange({ backupMode: modes.find((mode) => mode === chosen) ?? 'pause' })}
      />
      {can('shell.open') && (
        <Field label={text('command')}>
          {(inputProps) => <input {...inputProps} value={line} onInput={(event) => onInput(event.currentTarget)} />}
        </Field>
      )}
    </>
  );
}

/** Edits the options of a drill or a restore. `forkOf` names the stack whose secrets a fork may keep. */
export const DrillFields = ({
  forkOf,
  value,
  onChange,
}: Control<DrillDraft> & { readonly forkOf: string | undefined }) => (
  <>
    {forkOf && (
      <SecretNames
        stack={forkOf}
        label={forkText('secrets')}
        hint={forkText('secretsHint')}
        value={value.secrets}
        onText={(secrets) => onChange({ secrets })}
      />
    )}
    <QuantityField
      unit="duration"
      suffix="m"
      label={text('deadline')}
      error={isOptionalDuration(value.deadline) ? undefined : t('form.invalid')}
      value={value.deadline}
      onText={(deadline) => onChange({ deadline })}
    />
    <CheckField
      label={text('allowMissing')}
      isChecked={value.allowMissing}
      onCheck={(allowMissing) => onChange({ allowMissing })}
    />
  </>
);

/** Keeps the values of a form. The setter takes only the changed ones. */
export const useForm = <Form extends object>(initial: Form) =>
  useReducer((before: Form, change: Partial<Form>) => ({ ...before, ...change }), initial);
