import { Field } from './field.tsx';

interface FileFieldProps {
  readonly label: string;
  readonly hint?: string;
  readonly error?: string | undefined;
  readonly onFile: (file: File | undefined) => void;
}

/** Chooses one file of the user's machine. */
export const FileField = ({ onFile, ...labels }: FileFieldProps) => (
  <Field {...labels}>
    {(inputProps) => (
      <input {...inputProps} type="file" onChange={({ currentTarget }) => onFile(currentTarget.files?.[0])} />
    )}
  </Field>
);
