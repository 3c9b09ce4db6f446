import { CopyButton } from '../../../ui/copy-button.tsx';
import { Field } from '../../../ui/field.tsx';

/** A read-only value with a button that copies it. */
export const CopyField = ({ label, value }: { readonly label: string; readonly value: string }) => (
  <Field label={label}>
    {(inputProps) => (
      <div class="copy-field">
        <input {...inputProps} class="mono" value={value} readOnly />
        <CopyButton value={value} />
      </div>
    )}
  </Field>
);
