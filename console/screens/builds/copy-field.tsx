import { useRef, useState } from 'preact/hooks';
import { buildText } from '../../text/build-text.ts';
import { Field } from '../../ui/field.tsx';

/** A read-only value with a button that copies it. */
export function CopyField({ label, value }: { readonly label: string; readonly value: string }) {
  const [isCopied, setCopied] = useState(false);
  const input = useRef<HTMLInputElement>(null);
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(value);
      setCopied(true);
    } catch {
      // The browser denies the clipboard, so the user copies the selection.
      input.current?.select();
    }
  };
  return (
    <Field label={label}>
      {(inputProps) => (
        <div class="copy-field">
          <input {...inputProps} ref={input} class="mono" value={value} readOnly />
          <button type="button" onClick={() => void copy()}>
            {buildText(isCopied ? 'copied' : 'copy')}
          </button>
        </div>
      )}
    </Field>
  );
}
