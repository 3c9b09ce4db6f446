import { useState } from 'preact/hooks';
import { fieldText } from '../../../text/field-text.ts';
import { Field } from '../../../ui/field.tsx';
import '../../../style/fields.css';

export type Unit = 'size' | 'rate' | 'duration' | 'sizeOrPercent' | 'coresOrPercent';

const sizeNames: Readonly<Record<string, string>> = { '': 'B', k: 'KiB', m: 'MiB', g: 'GiB', t: 'TiB' };
const durations = ['ms', 's', 'm', 'h', 'd'] as const;

function choicesOf(unit: Unit): (readonly [string, string])[] {
  if (unit === 'duration') return durations.map((each) => [each, fieldText(`unit.${each}`)]);
  if (unit === 'rate') return Object.entries(sizeNames).map(([suffix, name]) => [suffix, `${name}/s`]);
  const amounts = unit === 'coresOrPercent' ? { '': fieldText('unit.cores') } : sizeNames;
  return Object.entries(unit === 'size' ? amounts : { '%': '%', ...amounts });
}

/** Bytes and milliseconds are offered only while a value is in them, for example because the user has typed `500ms`. */
const isTooSmall = (unit: Unit, suffix: string): boolean =>
  suffix === 'ms' || (suffix === '' && unit !== 'coresOrPercent');

const usualSuffixes: Readonly<Record<Unit, string>> = {
  size: 'm',
  rate: 'm',
  duration: 's',
  sizeOrPercent: '%',
  coresOrPercent: '%',
};

/** Splits `256m` or `1.5 GiB` into its number and suffix. Returns undefined for any other text, such as `1h30m`. */
function split(unit: Unit, text: string): readonly [string, string] | undefined {
  const [, amount, typed = ''] = /^([\d.]+)\s*(\D*)$/.exec(text.trim().toLowerCase()) ?? [];
  const suffix = unit === 'duration' ? typed : typed.replace(/i?b?(\/s)?$/, '');
  return amount !== undefined && choicesOf(unit).some(([each]) => each === suffix) ? [amount, suffix] : undefined;
}

interface QuantityProps {
  readonly unit: Unit;
  /** In the notation of `protocol/units.ts`, or empty. */
  readonly value: string;
  readonly onText: (text: string) => void;
  /** A quantity here also selects the unit of the empty field. */
  readonly placeholder?: string | undefined;
  /** The unit of the empty field, as a suffix. */
  readonly suffix?: string | undefined;
  readonly name?: string;
  readonly readOnly?: boolean;
}

/** A number and a list of units. It also accepts a number that is typed with its unit. */
export function QuantityInput({ unit, value, onText, placeholder = '', suffix: usual, ...input }: QuantityProps) {
  const example = split(unit, placeholder);
  const [chosen, setChosen] = useState(usual ?? example?.[1] ?? usualSuffixes[unit]);
  const [typed, setTyped] = useState<{ readonly text: string; readonly value: string }>();
  const [amount, suffix] = split(unit, value) ?? [value, chosen];
  const change = (text: string, to: string): string => {
    const next = /^\s*[\d.]+\s*$/.test(text) ? text.trim() + to : text;
    setChosen(to);
    onText(next);
    return next;
  };
  return (
    <div class="quantity">
      <input
        {...input}
        inputMode="decimal"
        autocomplete="off"
        value={typed?.value === value ? typed.text : amount}
        placeholder={example === undefined ? placeholder : example[1] === suffix ? example[0] : ''}
        onInput={({ currentTarget: { value: text } }) => setTyped({ text, value: change(text, suffix) })}
        onBlur={() => setTyped(undefined)}
      />
      <select
        aria-label={fieldText('unit')}
        value={suffix}
        disabled={input.readOnly}
        onChange={({ currentTarget }) => change(amount, currentTarget.value)}
      >
        {choicesOf(unit)
          .filter(([each]) => each === suffix || !isTooSmall(unit, each))
          .map(([each, label]) => (
            <option key={each} value={each}>
              {label}
            </option>
          ))}
      </select>
    </div>
  );
}

interface QuantityFieldProps extends QuantityProps {
  readonly label: string;
  readonly hint?: string | undefined;
  readonly error?: string | undefined;
}

/** A labelled size or duration. */
export const QuantityField = ({ label, hint, error, ...props }: QuantityFieldProps) => (
  <Field label={label} hint={hint} error={error}>
    {(inputProps) => <QuantityInput {...inputProps} {...props} />}
  </Field>
);
