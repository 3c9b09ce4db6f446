import { useState } from 'preact/hooks';
import { ChoiceField, TextField } from './text-field.tsx';

/** No name has a control character. */
const OTHER = '\u0001';

interface PickFieldProps {
  readonly label: string;
  readonly hint?: string | undefined;
  /** The text of the empty choice. */
  readonly placeholder: string;
  readonly choices: readonly { readonly value: string; readonly label: string }[];
  /** The texts of the choice that lets the user type, and of its field. */
  readonly other: { readonly choice: string; readonly label: string; readonly hint?: string };
  readonly value: string;
  readonly onValue: (value: string) => void;
}

/** Picks a name from a list that may be incomplete. Its last choice lets the user type one, and so does an empty list. */
export function PickField({ label, hint, placeholder, choices, other, value, onValue }: PickFieldProps) {
  const [isOtherChosen, setOtherChosen] = useState(false);
  const isTyped = isOtherChosen || (value !== '' && choices.every((each) => each.value !== value));
  const choose = (chosen: string) => {
    setOtherChosen(chosen === OTHER);
    onValue(chosen === OTHER ? '' : chosen);
  };
  return (
    <>
      {choices.length > 0 && (
        <ChoiceField
          label={label}
          hint={hint}
          value={isTyped ? OTHER : value}
          choices={[{ value: '', label: placeholder }, ...choices, { value: OTHER, label: other.choice }]}
          onChoice={choose}
        />
      )}
      {(isTyped || choices.length === 0) && (
        <TextField label={other.label} hint={other.hint} value={value} onText={onValue} />
      )}
    </>
  );
}
