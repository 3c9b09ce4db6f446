import { useState } from 'preact/hooks';
import { call } from '../../../../api/client.ts';
import { saveFile } from '../../../../api/files.ts';
import { sourceText } from '../../../../text/source-text.ts';
import { CheckField } from '../../../../ui/check-field.tsx';
import { ActionDialog } from '../../../../ui/dialog.tsx';

/** Downloads the files that `shoal stack export --output` writes. */
export function ExportDialog({ name }: { readonly name: string }) {
  const [hasValues, setValues] = useState(false);
  const download = async (): Promise<void> => {
    const { zipSource } = await import('./zip-source.ts');
    const source = await call(hasValues ? 'getStackValues' : 'getStackSource', { params: { stack: name } });
    saveFile(zipSource(name, source), `${name}.zip`);
  };
  return (
    <ActionDialog title={sourceText('exportTitle', { name })} action={sourceText('export')} onSubmit={download}>
      <p>{sourceText('exportHint')}</p>
      <CheckField label={sourceText('exportValues')} isChecked={hasValues} onCheck={setValues} />
    </ActionDialog>
  );
}
