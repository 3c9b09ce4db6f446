import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';

interface FieldProps {
  readonly label: string;
  readonly hint?: string | undefined;
  readonly error?: string | undefined;
  readonly isWide?: boolean;
  /** Renders the input. It receives the attributes that associate the input with its label, hint and error. */
  readonly children: (inputProps: InputProps) => ComponentChildren;
}

interface InputProps {
  readonly id: string;
  readonly 'aria-describedby': string | undefined;
  readonly 'aria-invalid': boolean;
}

/** Wraps an input with a label, a hint and a validation error. */
export function Field({ label, hint, error, isWide, children }: FieldProps) {
  const id = useId();
  return (
    <div class={isWide ? 'field whole' : 'field'}>
      <label for={id}>{label}</label>
      {children({
        id,
        'aria-describedby': (error ?? hint) === undefined ? undefined : `${id}-text`,
        'aria-invalid': error !== undefined,
      })}
      {(error ?? hint) !== undefined && (
        <span id={`${id}-text`}>
          {error !== undefined && <span class="error">{error}</span>}
          {hint !== undefined && <span class="hint">{hint}</span>}
        </span>
      )}
    </div>
  );
}
