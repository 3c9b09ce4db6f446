import { useState } from 'preact/hooks';
import { expressionOf, frequencies, presetOf, type SchedulePreset } from '../../../format/schedule-preset.ts';
import { fieldText } from '../../../text/field-text.ts';
import { language, t } from '../../../text/text.ts';
import { Field } from '../../../ui/field.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import type { Choice, LinesProps } from './rows.tsx';

const numbers = (values: readonly (number | string)[]): Choice[] =>
  [...new Set(values.map(String))].map((value) => ({ value, label: value }));
const range = (first: number, length: number): number[] => Array.from({ length }, (_, index) => first + index);

/** The days of the week, with cron's numbers. 1 January 2023 was a Sunday. */
export const weekdayChoices = (): Choice[] => [
  ...[1, 2, 3, 4, 5, 6, 0].map((day) => ({
    value: String(day),
    label: new Date(2023, 0, 1 + day).toLocaleDateString(language.value, { weekday: 'long' }),
  })),
  { value: '1-5', label: fieldText('workdays') },
  { value: '0,6', label: fieldText('weekend') },
];

/** Describes a daily or weekly schedule in words. Any other is shown as its cron expression. */
export function describeSchedule(expression: string): string {
  const { every, time = '', on } = presetOf(expression) ?? {};
  if (every !== 'day' && every !== 'week') return expression;
  return `${weekdayChoices().find(({ value }) => value === on)?.label ?? fieldText('every.day')} ${time}`;
}

/** Edits a cron expression as a frequency and a time. It renders several fields, for a `form-grid`. */
export function ScheduleField({
  label,
  hint,
  error,
  value,
  onText,
  isOptional,
}: LinesProps & { readonly isOptional?: boolean }) {
  const [isCustom, setCustom] = useState(false);
  const preset = isCustom ? undefined : presetOf(value);
  const kind = preset?.every ?? (value === '' && !isCustom && isOptional ? '' : 'custom');
  const choose = (chosen: string): void => {
    const every = frequencies.find((each) => each === chosen);
    const time = preset === undefined || ['minutes', 'hour'].includes(preset.every) ? '03:00' : preset.time;
    setCustom(chosen === 'custom');
    if (chosen !== 'custom') onText(every === undefined ? '' : expressionOf({ every, time, on: '' }));
  };
  return (
    <>
      <ChoiceField
        label={label}
        hint={hint}
        error={kind === 'custom' ? undefined : error}
        value={kind}
        choices={[
          ...(isOptional ? [{ value: '', label: t('cron.none') }] : []),
          ...[...frequencies, 'custom' as const].map((each) => ({ value: each, label: fieldText(`every.${each}`) })),
        ]}
        onChoice={choose}
      />
      {preset && <PresetFields preset={preset} onChange={(part) => onText(expressionOf({ ...preset, ...part }))} />}
      {kind === 'custom' && (
        <TextField
          label={t('cron.expression')}
          hint={t('cron.expressionHint')}
          error={error}
          placeholder="0 3 * * *"
          value={value}
          onText={(text) => {
            setCustom(true);
            onText(text);
          }}
        />
      )}
    </>
  );
}

interface PresetProps {
  readonly preset: SchedulePreset;
  readonly onChange: (part: Partial<SchedulePreset>) => void;
}

function PresetFields({ preset: { every, time, on }, onChange }: PresetProps) {
  const choose = (label: string, choices: readonly Choice[]) => (
    <ChoiceField label={label} value={on} choices={choices} onChoice={(chosen) => onChange({ on: chosen })} />
  );
  if (every === 'minutes') return choose(fieldText('interval'), numbers([1, 2, 5, 10, 15, 20, 30, on]));
  if (every === 'hour')
    return (
      <ChoiceField
        label={fieldText('minute')}
        value={String(Number(time.slice(3)))}
        choices={numbers(range(0, 60))}
        onChoice={(minute) => onChange({ time: `00:${minute}` })}
      />
    );
  return (
    <>
      {every === 'week' && choose(fieldText('day'), weekdayChoices())}
      {every === 'month' && choose(fieldText('day'), numbers([...range(1, 28), on]))}
      <Field label={fieldText('time')}>
        {(inputProps) => (
          <input
            {...inputProps}
            type="time"
            value={time}
            onInput={({ currentTarget }) => currentTarget.value && onChange({ time: currentTarget.value })}
          />
        )}
      </Field>
    </>
  );
}

export const timeZones = ['UTC', ...Intl.supportedValuesOf('timeZone').filter((name) => name !== 'UTC')];

export const TimeZoneField = (props: Omit<LinesProps, 'label'>) => (
  <TextField label={t('cron.timeZone')} placeholder="UTC" suggestions={timeZones} {...props} />
);
