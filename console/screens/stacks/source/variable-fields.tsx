import { useLayoutEffect, useRef } from 'preact/hooks';
import { sourceText } from '../../../text/source-text.ts';
import { t } from '../../../text/text.ts';
import { Field } from '../../../ui/field.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { isNewName, type VariableEdits } from './variable-edits.ts';
import '../../../style/stacks.css';

interface VariableRow {
  readonly name: string;
  readonly hasValue: boolean;
  readonly canRemove: boolean;
  /** Present once the user has revealed it. */
  readonly value?: string | undefined;
  readonly hint?: string;
}

interface VariableFieldsProps {
  readonly rows: readonly VariableRow[];
  readonly edits: VariableEdits;
  readonly isRevealed?: boolean;
  readonly onChange: (edits: VariableEdits) => void;
}

/** Changes, removes and adds variables. It needs none of their stored values. */
export function VariableFields({ rows, edits, isRevealed = false, onChange }: VariableFieldsProps) {
  const { changed, added } = edits;
  const lastAdded = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => lastAdded.current?.querySelector('input')?.focus(), [added.length]);
  const set = (name: string, value: string | null | undefined): void => {
    const next = new Map(changed);
    if (value === undefined) next.delete(name);
    else next.set(name, value);
    onChange({ added, changed: next });
  };
  const setAdded = (next: VariableEdits['added']): void => onChange({ changed, added: next });
  return (
    <div class={isRevealed ? 'variables revealed' : 'variables'}>
      {rows.map((row) => (
        <ListedVariable
          key={row.name}
          row={row}
          edit={changed.get(row.name)}
          onEdit={(value) => set(row.name, value)}
        />
      ))}
      {added.map(({ name, value }, index) => (
        <div key={index} ref={index === added.length - 1 ? lastAdded : null} class="variable">
          <TextField
            label={t('form.name')}
            error={name + value === '' || isNewName(name, edits, rows) ? undefined : sourceText('variableNameError')}
            value={name}
            onText={(text) => setAdded(added.with(index, { name: text.trim(), value }))}
          />
          <ValueField
            label={sourceText('value')}
            value={value}
            onText={(text) => setAdded(added.with(index, { name, value: text }))}
          />
          <button type="button" onClick={() => setAdded(added.toSpliced(index, 1))}>
            {sourceText('remove')}
          </button>
        </div>
      ))}
      <div>
        <button type="button" onClick={() => setAdded([...added, { name: '', value: '' }])}>
          {sourceText('addVariable')}
        </button>
      </div>
    </div>
  );
}

interface ListedVariableProps {
  readonly row: VariableRow;
  readonly edit: string | null | undefined;
  readonly onEdit: (edit: string | null | undefined) => void;
}

function ListedVariable({ row: { name, value, hint, hasValue, canRemove }, edit, onEdit }: ListedVariableProps) {
  const isEdited = edit !== undefined;
  const outcome = edit === null ? 'willRemove' : edit === '' ? 'willEmpty' : 'willChange';
  const action = sourceText(isEdited ? 'undo' : 'remove');
  return (
    <div class="variable">
      <ValueField
        label={name}
        hint={isEdited ? sourceText(outcome) : hint}
        placeholder={hasValue && !isEdited && value === undefined ? '••••••••' : ''}
        value={(isEdited ? edit : value) ?? ''}
        onText={onEdit}
      />
      {(isEdited || canRemove) && (
        <button type="button" aria-label={`${action} ${name}`} onClick={() => onEdit(isEdited ? undefined : null)}>
          {action}
        </button>
      )}
    </div>
  );
}

type ValueFieldProps = Pick<Parameters<typeof TextField>[0], 'label' | 'hint' | 'placeholder' | 'value' | 'onText'>;

/** It is a text area, because a password input would drop the line breaks of a pasted key. */
export const ValueField = ({ label, hint, placeholder, value, onText }: ValueFieldProps) => (
  <Field label={label} hint={hint}>
    {(inputProps) => (
      <textarea
        {...inputProps}
        class="variable-value"
        rows={Math.min(value.split('\n').length, 6)}
        value={value}
        placeholder={placeholder}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        onInput={({ currentTarget }) => onText(currentTarget.value)}
      />
    )}
  </Field>
);
