import { sourceText } from '../../../../text/source-text.ts';
import { CheckField } from '../../../../ui/check-field.tsx';
import { Field } from '../../../../ui/field.tsx';
import type { MissingValues } from './variable-edits.ts';
import '../../../../style/stacks.css';

interface Props {
  /** The variables that have no value in the latest plan. */
  readonly names: readonly string[];
  readonly values: MissingValues;
  /** Offers to go without a value. A plan needs that answer if the variable had one, here or in the promoted stack. */
  readonly canUnset: boolean;
  readonly onChange: (values: MissingValues) => void;
}

/** Asks for the variables that the Compose files use and that have no value. */
export function MissingVariables({ names, values, canUnset, onChange }: Props) {
  const all = [...new Set([...names, ...values.keys()])].sort();
  const set = (name: string, value: string | null) => onChange(new Map(values).set(name, value));
  if (all.length === 0) return null;
  return (
    <div class="variables">
      <p class="note">{sourceText('missingHint')}</p>
      {all.map((name) => (
        <div key={name} class="column-tight">
          <ValueField label={name} value={values.get(name) ?? ''} onText={(text) => set(name, text)} />
          {canUnset && (
            <CheckField
              label={sourceText('leaveUnset', { name })}
              isChecked={values.get(name) === null}
              onCheck={(isChecked) => set(name, isChecked ? null : '')}
            />
          )}
        </div>
      ))}
    </div>
  );
}

interface ValueFieldProps {
  readonly label: string;
  readonly value: string;
  readonly onText: (text: string) => void;
}

/** It is a text area, because a password input would drop the line breaks of a pasted key. */
const ValueField = ({ label, value, onText }: ValueFieldProps) => (
  <Field label={label}>
    {(inputProps) => (
      <textarea
        {...inputProps}
        class="variable-value"
        rows={Math.min(value.split('\n').length, 6)}
        value={value}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        onInput={({ currentTarget }) => onText(currentTarget.value)}
      />
    )}
  </Field>
);
