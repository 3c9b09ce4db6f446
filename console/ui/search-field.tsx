interface SearchFieldProps {
  readonly label: string;
  readonly value: string;
  readonly onText: (text: string) => void;
}

/** A search box that filters a screen. */
export const SearchField = ({ label, value, onText }: SearchFieldProps) => (
  <input
    class="search"
    type="search"
    placeholder={label}
    aria-label={label}
    maxLength={256}
    value={value}
    onInput={({ currentTarget }) => onText(currentTarget.value)}
  />
);

interface SearchChoiceProps {
  readonly label: string;
  readonly value: string;
  /** The label of the option that applies no filter. */
  readonly all: string;
  /** Pairs of value and label. */
  readonly options: readonly (readonly [string, string])[];
  readonly onChoice: (value: string) => void;
}

/** A drop-down that filters a screen. */
export const SearchChoice = ({ label, value, all, options, onChoice }: SearchChoiceProps) => (
  <select
    class="search"
    aria-label={label}
    value={value}
    onChange={({ currentTarget }) => onChoice(currentTarget.value)}
  >
    <option value="">{all}</option>
    {options.map(([option, text]) => (
      <option key={option} value={option}>
        {text}
      </option>
    ))}
  </select>
);
