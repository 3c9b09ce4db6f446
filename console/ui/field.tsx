import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';

interface FieldProps {
  readonly label: string;
  readonly hint?: string | undefined;
  readonly fault?: string | undefined;
  readonly isWide?: boolean;
  /** Renders the input. It receives the attributes that associate the input with its label, hint and error. */
  readonly children: (ties: FieldTies) => ComponentChildren;
}

interface FieldTies {
  readonly id: string;
  readonly 'aria-describedby': string | undefined;
  readonly 'aria-invalid': boolean;
}

/** Wraps an input with a label, a hint and a validation error. */
export function Field({ label, hint, fault, isWide, children }: FieldProps) {
  const id = useId();
  return (
    <div class={isWide ? 'field whole' : 'field'}>
      <label for={id}>{label}</label>
      {children({
        id,
        'aria-describedby': (fault ?? hint) === undefined ? undefined : `${id}-words`,
        'aria-invalid': fault !== undefined,
      })}
      {(fault ?? hint) !== undefined && (
        <span id={`${id}-words`}>
          {fault !== undefined && <span class="fault">{fault}</span>}
          {hint !== undefined && <span class="hint">{hint}</span>}
        </span>
      )}
    </div>
  );
}
