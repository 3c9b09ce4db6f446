import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type Cells, type RowFormat, single } from '../../../format/row-formats.ts';
import { fieldText } from '../../../text/field-text.ts';
import { Icon } from '../../../ui/icon.tsx';
import { QuantityInput, type Unit } from './quantity-field.tsx';
import '../../../style/fields.css';

export type Choice = { readonly value: string; readonly label: string };

/** A text input, unless it has `choices`, `checked` or `unit`. */
export interface RowColumn {
  readonly key: string;
  readonly label: string;
  readonly choices?: readonly Choice[] | undefined;
  /** The cell's value while its checkbox is checked. */
  readonly checked?: string;
  readonly unit?: Unit;
  readonly suggestions?: readonly string[] | undefined;
  readonly placeholder?: string | undefined;
  readonly isRequired?: boolean;
  readonly isSecret?: boolean;
  readonly isTime?: boolean;
  readonly isNarrow?: boolean;
  /** Moves the cell behind the row's More button, while it is empty. */
  readonly isRare?: boolean;
  /** Returns what is wrong with a cell that is not empty. */
  readonly check?: (text: string) => string | undefined;
}

interface RowsLabels {
  readonly label: string;
  readonly hint?: string | undefined;
  /** Shown below the rows, unless a cell has an error of its own. */
  readonly error?: string | undefined;
}

interface RowsProps extends RowsLabels {
  readonly columns: (row: Cells) => readonly RowColumn[];
  readonly rows: readonly Cells[];
  readonly onRows: (rows: readonly Cells[]) => void;
  /** The label of the button that adds `newRow`. */
  readonly add?: string | undefined;
  readonly newRow?: Cells;
  /** Edits one entry that has several parts. */
  readonly isSingle?: boolean | undefined;
  readonly errorOf?: (index: number, key: string) => string | undefined;
  /** Returns the rows for several pasted lines. */
  readonly onPaste?: (lines: readonly string[]) => readonly Cells[];
  /** Further buttons. */
  readonly children?: ComponentChildren;
}

/** Edits a list, with one row of controls for each entry. */
export function Rows({ label, hint, error, columns, rows, onRows, add, newRow = {}, errorOf, ...more }: RowsProps) {
  const id = useId();
  const element = useRef<HTMLFieldSetElement>(null);
  /** A cell is not marked while the user is still typing the row. */
  const [focused, setFocused] = useState<number>();
  const [expanded, setExpanded] = useState<number>();
  const [added, setAdded] = useState(0);
  useLayoutEffect(() => {
    if (added > 0) element.current?.querySelector<HTMLElement>('li:last-child :is(input, select)')?.focus();
  }, [added]);
  const isList = columns(newRow).length === 1;
  const shown = (isList || more.isSingle) && rows.length === 0 ? [newRow] : rows;
  const faultOf = (row: Cells, index: number, { key, isRequired, check }: RowColumn): string | undefined => {
    const text = row[key]?.trim() ?? '';
    if (text === '' && isRequired) return index === focused ? undefined : fieldText('required');
    return (text === '' ? undefined : check?.(text)) ?? errorOf?.(index, key);
  };
  const hasFault = shown.some((row, index) => columns(row).some((column) => faultOf(row, index, column)));
  const paste = (event: ClipboardEvent, index: number): void => {
    const lines = event.clipboardData?.getData('text').split(/\r?\n/).filter(Boolean) ?? [];
    if (lines.length < 2 || more.isSingle || more.onPaste === undefined) return;
    event.preventDefault();
    const isBlank = shown[index] === newRow;
    onRows(shown.toSpliced(isBlank ? index : index + 1, isBlank ? 1 : 0, ...more.onPaste(lines)));
  };
  return (
    <fieldset
      ref={element}
      class={`rows field whole ${isList ? 'list' : more.isSingle ? 'single' : ''}`}
      aria-describedby={id}
    >
      <legend>{label}</legend>
      <ul>
        {shown.map((row, index) => {
          const all = columns(row);
          const visible = all.filter(({ key, isRare }) => !isRare || row[key] || expanded === index);
          return (
            <li
              key={index}
              onFocusIn={() => setFocused(index)}
              onFocusOut={() => setFocused(undefined)}
              onPaste={(event) => paste(event, index)}
            >
              <div class="cells">
                {visible.map((column) => (
                  <Cell
                    key={column.key}
                    column={column}
                    value={row[column.key] ?? ''}
                    error={faultOf(row, index, column)}
                    isInvalid={error !== undefined && !hasFault && column === visible[0]}
                    onText={(text) => {
                      if (column.isRare) setExpanded(index);
                      onRows(shown.with(index, { ...row, [column.key]: text }));
                    }}
                  />
                ))}
              </div>
              {visible.length < all.length && (
                <IconButton icon="more" label={fieldText('moreOptions')} onClick={() => setExpanded(index)} />
              )}
              {!more.isSingle && rows.length > 0 && (
                <IconButton
                  icon="close"
                  label={fieldText('removeRow', { number: index + 1 })}
                  onClick={() => {
                    setExpanded(undefined);
                    onRows(shown.toSpliced(index, 1));
                    element.current?.querySelector<HTMLElement>('.add')?.focus();
                  }}
                />
              )}
            </li>
          );
        })}
      </ul>
      <div class="row">
        {!more.isSingle && (
          <button
            type="button"
            class="add compact"
            onClick={() => {
              onRows([...shown, newRow]);
              setAdded(added + 1);
            }}
          >
            <Icon name="plus" size={14} />
            {add ?? fieldText('add')}
          </button>
        )}
        {more.children}
        <span id={id} class="grow">
          {error !== undefined && !hasFault && <span class="error">{error}</span>}
          {hint !== undefined && <span class="hint">{hint}</span>}
        </span>
      </div>
    </fieldset>
  );
}

const IconButton = (props: {
  readonly icon: 'more' | 'close';
  readonly label: string;
  readonly onClick: () => void;
}) => (
  <button type="button" class="quiet icon-only" aria-label={props.label} title={props.label} onClick={props.onClick}>
    <Icon name={props.icon} />
  </button>
);

interface CellProps {
  readonly column: RowColumn;
  readonly value: string;
  readonly error: string | undefined;
  readonly isInvalid: boolean;
  readonly onText: (text: string) => void;
}

function Cell({ column, value, error, isInvalid, onText }: CellProps) {
  const { label, choices, checked, unit, suggestions, placeholder } = column;
  const id = useId();
  const common = { id, 'aria-invalid': isInvalid || error !== undefined, 'aria-describedby': error && `${id}-error` };
  const control = () => {
    if (unit !== undefined)
      return <QuantityInput {...common} unit={unit} value={value} placeholder={placeholder} onText={onText} />;
    if (checked !== undefined)
      return <input {...common} type="checkbox" checked={value !== ''} onChange={() => onText(value ? '' : checked)} />;
    if (choices !== undefined) {
      const isKnown = choices.some((choice) => choice.value === value);
      return (
        <select {...common} value={value} onChange={({ currentTarget }) => onText(currentTarget.value)}>
          {[...(isKnown ? [] : [{ value, label: value || fieldText('select') }]), ...choices].map((choice) => (
            <option key={choice.value} value={choice.value}>
              {choice.label}
            </option>
          ))}
        </select>
      );
    }
    return (
      <input
        {...common}
        {...(column.isSecret
          ? ({ type: 'password', autocomplete: 'new-password' } as const)
          : column.isTime
            ? ({ type: 'time' } as const)
            : { autocomplete: 'off', list: suggestions && `${id}-list` })}
        value={value}
        placeholder={placeholder}
        spellcheck={false}
        onInput={({ currentTarget }) => onText(currentTarget.value)}
      />
    );
  };
  return (
    <div class={checked !== undefined ? 'cell check' : column.isNarrow ? 'cell narrow' : 'cell'}>
      <label for={id}>{label}</label>
      {control()}
      {suggestions && (
        <datalist id={`${id}-list`}>
          {[...new Set(suggestions)].map((each) => (
            <option key={each} value={each} />
          ))}
        </datalist>
      )}
      {error !== undefined && (
        <span id={`${id}-error`} class="error">
          {error}
        </span>
      )}
    </div>
  );
}

/** The props that `TextField` also has, so that either can edit a form's text. */
export interface LinesProps extends RowsLabels {
  /** One line for each row. */
  readonly value: string;
  readonly onText: (text: string) => void;
}

type LineRowsProps = LinesProps & Omit<RowsProps, 'rows' | 'onRows'> & { readonly format: RowFormat };

/** Edits text with one entry per line as rows. The line of a row that the user has not changed stays as it is. */
export function LineRows({ value, onText, format, newRow = blank, ...props }: LineRowsProps) {
  const [typed, setTyped] = useState<{ text: string; rows: readonly Cells[] }>();
  const read = (lines: readonly string[]): Cells[] => lines.map((line) => ({ ...format.read(line), line }));
  const rows = typed?.text === value ? typed.rows : read(value.split('\n').filter((line) => line.trim() !== ''));
  const lineOf = ({ line, ...cells }: Cells): string => {
    if (line !== undefined && format.write(cells) === format.write(format.read(line))) return line;
    const trimmed = Object.entries(cells).map(([key, text]) => [key, key === 'value' ? text : text.trim()]);
    const written = format.write(Object.fromEntries(trimmed));
    return written === format.write({}) ? '' : written;
  };
  const onRows = (next: readonly Cells[]): void => {
    const text = next.map(lineOf).filter(Boolean).join('\n');
    setTyped({ text, rows: next });
    if (text !== value) onText(text);
  };
  return <Rows {...props} newRow={newRow} rows={rows} onRows={onRows} onPaste={read} />;
}

const blank: Cells = {};

/** Edits a list of single values. */
export const ListField = ({
  add,
  ...props
}: LinesProps & Pick<RowColumn, 'suggestions' | 'choices' | 'placeholder' | 'check'> & Pick<RowsProps, 'add'>) => (
  <LineRows {...props} add={add} format={single} columns={() => [{ ...props, key: 'value' }]} />
);
