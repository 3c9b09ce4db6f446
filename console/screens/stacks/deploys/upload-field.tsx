import { useRef, useState } from 'preact/hooks';
import { limits } from '../../../../protocol/limits.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { stackText } from '../../../text/stack-text.ts';
import { Field } from '../../../ui/field.tsx';

export interface Upload {
  readonly name: string;
  readonly text: string;
}

interface UploadFieldProps {
  readonly label: string;
  readonly hint?: string;
  readonly isMultiple?: boolean;
  readonly onUpload: (uploads: readonly Upload[]) => void;
}

/** Reads text files from the user's disk. It refuses binary files, because decoding would corrupt them. */
export function UploadField({ label, hint, isMultiple = false, onUpload }: UploadFieldProps) {
  const [error, setError] = useState<string>();
  // The form can change while the files are being read.
  const latest = useRef(onUpload);
  latest.current = onUpload;
  const read = async (input: HTMLInputElement): Promise<void> => {
    const files = Array.from(input.files ?? []);
    // This lets the user choose the same file again after editing it.
    input.value = '';
    if (files.length > limits.stackItems || files.reduce((sum, { size }) => sum + size, 0) > limits.apiSpecBodyBytes)
      return setError(
        stackText('tooManyFiles', { count: limits.stackItems, size: formatBytes(limits.apiSpecBodyBytes) }),
      );
    const uploads: Upload[] = [];
    for (const file of files) {
      const text = await textOf(file);
      if (text === undefined)
        return setError(stackText('unreadable', { name: file.name, size: formatBytes(limits.fileBytes) }));
      uploads.push({ name: file.name, text });
    }
    setError(undefined);
    latest.current(uploads);
  };
  return (
    <Field label={label} hint={hint} error={error}>
      {(inputProps) => (
        <input
          {...inputProps}
          type="file"
          multiple={isMultiple}
          onChange={({ currentTarget }) => void read(currentTarget)}
        />
      )}
    </Field>
  );
}

async function textOf(file: File): Promise<string | undefined> {
  if (file.size > limits.fileBytes) return undefined;
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(await file.arrayBuffer());
  } catch {
    return undefined;
  }
}
