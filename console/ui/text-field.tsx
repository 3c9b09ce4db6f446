import { Field } from './field.tsx';

interface TextFieldProps {
  readonly label: string;
  readonly hint?: string | undefined;
  readonly error?: string | undefined;
  readonly value: string;
  readonly onText: (text: string) => void;
  readonly placeholder?: string;
  /** With more than one row, the field is a text area. */
  readonly rows?: number;
  readonly isSecret?: boolean;
  /** Lets a password manager fill in the field. */
  readonly autocomplete?: 'username' | 'current-password' | 'one-time-code';
  readonly isReadOnly?: boolean;
  readonly isWide?: boolean;
  /** Values that a single-line field offers. The user may enter others. */
  readonly suggestions?: readonly string[];
}

/** A labelled text input or text area. */
export function TextField({ label, hint, error, value, onText, isWide = false, ...more }: TextFieldProps) {
  const {
    suggestions,
    placeholder,
    rows = 1,
    isSecret,
    isReadOnly,
    autocomplete = isSecret ? 'new-password' : 'off',
  } = more;
  return (
    <Field label={label} hint={hint} error={error} isWide={isWide}>
      {(inputProps) =>
        rows > 1 ? (
          <textarea
            {...inputProps}
            rows={rows}
            value={value}
            placeholder={placeholder}
            spellcheck={false}
            onInput={({ currentTarget }) => onText(currentTarget.value)}
          />
        ) : (
          <>
            <input
              {...inputProps}
              {...(isSecret
                ? ({ type: 'password', autocomplete } as const)
                : { autocomplete, list: suggestions && `${inputProps.id}-list` })}
              value={value}
              placeholder={placeholder}
              readOnly={isReadOnly}
              spellcheck={false}
              onInput={({ currentTarget }) => onText(currentTarget.value)}
            />
            {suggestions && (
              <datalist id={`${inputProps.id}-list`}>
                {suggestions.map((each) => (
                  <option key={each} value={each} />
                ))}
              </datalist>
            )}
          </>
        )
      }
    </Field>
  );
}

interface ChoiceFieldProps {
  readonly label: string;
  readonly hint?: string | undefined;
  readonly error?: string | undefined;
  readonly value: string;
  readonly choices: readonly { readonly value: string; readonly label: string }[];
  readonly onChoice: (value: string) => void;
}

export function ChoiceField({ label, hint, error, value, choices, onChoice }: ChoiceFieldProps) {
  return (
    <Field label={label} hint={hint} error={error}>
      {(inputProps) => (
        <select {...inputProps} value={value} onChange={({ currentTarget }) => onChoice(currentTarget.value)}>
          {choices.map(({ value: one, label }) => (
            <option key={one} value={one}>
              {label}
            </option>
          ))}
        </select>
      )}
    </Field>
  );
}
