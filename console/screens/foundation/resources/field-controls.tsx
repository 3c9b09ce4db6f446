import type { ComponentType } from 'preact';
import type { Field } from '../../../../protocol/resources/fields.ts';
import { notationOf } from '../../../../protocol/resources/notation.ts';
import type { ResourceKind } from '../../../../protocol/resources/resource.ts';
import { commonTexts } from '../../../text/resource-text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { PairRows } from '../../workloads/fields/common-rows.tsx';
import { QuantityField } from '../../workloads/fields/quantity-field.tsx';
import { ListField } from '../../workloads/fields/rows.tsx';
import { textOf } from './cells.tsx';
import { type Draft, writeControl } from './draft.ts';
/** What a handmade control gets. It may edit several fields. */
export interface ControlProps {
  readonly draft: Draft;
  readonly onDraft: (typed: Draft) => void;
}

/** Handmade controls, by the field in whose place they appear. Null hides a field that another control edits. */
export type Controls = Readonly<Record<string, ComponentType<ControlProps> | null>>;

interface FieldControlProps {
  readonly kind: ResourceKind;
  readonly name: string;
  readonly field: Field;
  readonly value: string;
  readonly onText: (text: string) => void;
  readonly error: string | undefined;
  /** Whether an empty control keeps a stored secret. */
  readonly isKept: boolean;
}

/** Renders the control that suits a field's type. */
export function FieldControl({ kind, name, field, value, onText, error, isKept }: FieldControlProps) {
  const { type, choices } = notationOf(name, field);
  const hints = [
    !field.isRequired && field.default === undefined && type !== 'boolean' && commonTexts.optional,
    field.help,
    field.isSecret && (isKept ? commonTexts.secretKept : commonTexts.secretHint),
  ];
  const hint = hints.flatMap((text) => (text ? textOf(kind, text) : [])).join(' ') || undefined;
  const props = { label: textOf(kind, field.label), hint, error, value, onText };
  const usual = field.default ?? (field.isSecret || field.isMultiline ? undefined : field.example);
  const placeholder = usual === undefined ? '' : (writeControl(name, field, usual).split('\n')[0] ?? '');
  if (choices !== undefined) {
    const labelled = choices.map((each) => ({ value: each, label: textOf(kind, field.labels?.[each] ?? each) }));
    const none = field.default === undefined ? [{ value: '', label: '–' }] : [];
    return <ChoiceField {...props} choices={[...none, ...labelled]} onChoice={onText} />;
  }
  switch (type) {
    case 'boolean':
      return (
        <div>
          <CheckField label={props.label} isChecked={value === 'true'} onCheck={(isOn) => onText(String(isOn))} />
          {(error ?? hint) !== undefined && <p class={error ? 'error' : 'muted small'}>{error ?? hint}</p>}
        </div>
      );
    case 'list':
      return <ListField {...props} placeholder={placeholder} />;
    case 'map':
      return <PairRows {...props} second={{ isSecret: field.isSecret }} />;
    case 'duration':
    case 'size':
    case 'rate':
      return <QuantityField {...props} unit={type} placeholder={placeholder} />;
    default:
      return (
        <TextField {...props} placeholder={placeholder} isSecret={field.isSecret} rows={field.isMultiline ? 3 : 1} />
      );
  }
}
