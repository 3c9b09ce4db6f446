import { useId } from 'preact/hooks';
import { editText } from '../../../text/edit-text.ts';
import { Icon, type IconName } from '../../../ui/icon.tsx';
import type { ListedVariable, VariableEdits } from '../deploys/source/variable-edits.ts';
import { ChangeMark } from './change-mark.tsx';

const MASK = '••••••••';

interface Reveal {
  readonly isShown: boolean;
  readonly onToggle: () => void;
}

interface ListedRowProps {
  readonly row: ListedVariable;
  /** The new value. Null removes the variable. */
  readonly edit: string | null | undefined;
  readonly reveal: Reveal | undefined;
  readonly onEdit: ((edit: string | null | undefined) => void) | undefined;
}

export function ListedRow({ row: { name, value, hint, isUnset, isKept }, edit, reveal, onEdit }: ListedRowProps) {
  const isEdited = edit !== undefined;
  const kind = !isEdited ? undefined : edit === null ? 'removed' : isUnset ? 'added' : 'changed';
  const stored = isUnset ? editText('notSet') : value === '' ? editText('empty') : MASK;
  return (
    <li class={kind}>
      <div class="variable-name">
        <code>{name}</code> <ChangeMark kind={kind} />
        {hint && <p class="muted small">{hint}</p>}
      </div>
      {onEdit === undefined ? (
        <pre class="muted">{(reveal?.isShown && value) || stored}</pre>
      ) : (
        <ValueInput
          label={name}
          value={(isEdited ? edit : value) ?? ''}
          placeholder={edit === '' ? editText('empty') : stored}
          isShown={reveal?.isShown === true}
          onText={onEdit}
        />
      )}
      <div class="variable-actions">
        {reveal && <RevealButton name={name} {...reveal} />}
        {isEdited && <RowButton icon="undo" label={editText('undo', { name })} onClick={() => onEdit?.(undefined)} />}
        {onEdit && !isEdited && !isUnset && !isKept && (
          <RowButton icon="trash" label={editText('remove', { name })} onClick={() => onEdit(null)} />
        )}
      </div>
    </li>
  );
}

type Added = VariableEdits['added'][number];

interface AddedRowProps {
  readonly row: Added;
  readonly isValid: boolean;
  readonly reveal: Reveal;
  /** Undefined removes the row. */
  readonly onEdit: (row: Added | undefined) => void;
  readonly onPaste: (text: string) => void;
}

export function AddedRow({ row: { name, value }, isValid, reveal, onEdit, onPaste }: AddedRowProps) {
  const errorId = useId();
  const paste = (event: ClipboardEvent): void => {
    const text = event.clipboardData?.getData('text') ?? '';
    if (!/[=\n]/.test(text.trim())) return;
    event.preventDefault();
    onPaste(text);
  };
  return (
    <li class="added">
      <div class="field">
        <div class="variable-new">
          <input
            class="mono"
            aria-label={editText('variableName')}
            aria-invalid={!isValid}
            aria-describedby={isValid ? undefined : errorId}
            placeholder={editText('namePlaceholder')}
            autocomplete="off"
            spellcheck={false}
            value={name}
            onInput={({ currentTarget }) => onEdit({ name: currentTarget.value.trim(), value })}
            onPaste={paste}
          />
          <ChangeMark kind="added" />
        </div>
        {!isValid && (
          <span id={errorId} class="error">
            {editText('nameError')}
          </span>
        )}
      </div>
      <ValueInput
        label={name || editText('value')}
        value={value}
        placeholder={editText('value')}
        isShown={reveal.isShown}
        onText={(text) => onEdit({ name, value: text })}
      />
      <div class="variable-actions">
        <RevealButton name={name} {...reveal} />
        <RowButton icon="trash" label={editText('remove', { name })} onClick={() => onEdit(undefined)} />
      </div>
    </li>
  );
}

interface ValueInputProps {
  readonly label: string;
  readonly value: string;
  readonly placeholder: string;
  readonly isShown: boolean;
  readonly onText: (text: string) => void;
}

/** It is a text area, because a password input would drop the line breaks of a pasted key. */
const ValueInput = ({ label, value, placeholder, isShown, onText }: ValueInputProps) => (
  <textarea
    class={isShown || value === '' ? undefined : 'masked'}
    aria-label={label}
    rows={Math.min(value.split('\n').length, isShown ? 8 : 2)}
    value={value}
    placeholder={placeholder}
    autocomplete="off"
    autocapitalize="off"
    spellcheck={false}
    onInput={({ currentTarget }) => onText(currentTarget.value)}
  />
);

const RevealButton = ({ name, isShown, onToggle }: Reveal & { readonly name: string }) => (
  <RowButton
    icon={isShown ? 'eyeOff' : 'eye'}
    label={editText(isShown ? 'hide' : 'show', { name })}
    onClick={onToggle}
  />
);

const RowButton = (props: { readonly icon: IconName; readonly label: string; readonly onClick: () => void }) => (
  <button type="button" class="quiet icon-only" aria-label={props.label} title={props.label} onClick={props.onClick}>
    <Icon name={props.icon} />
  </button>
);
