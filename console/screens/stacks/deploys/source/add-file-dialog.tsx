import { useState } from 'preact/hooks';
import { editText } from '../../../../text/edit-text.ts';
import { CheckField } from '../../../../ui/check-field.tsx';
import { languageOf } from '../../../../ui/code-editor.tsx';
import { ActionDialog } from '../../../../ui/dialog.tsx';
import { TextField } from '../../../../ui/text-field.tsx';
import { UploadField } from '../upload-field.tsx';
import { normalizePath } from './stack-edits.ts';

interface AddFileDialogProps {
  /** The paths of the files that exist. Only an upload can replace one. */
  readonly paths: readonly string[];
  readonly onAdd: (path: string, text: string, isMerged: boolean) => void;
}

/** Adds an empty or an uploaded file to a stack's pending changes. */
export function AddFileDialog({ paths, onAdd }: AddFileDialogProps) {
  const [typed, setTyped] = useState('');
  const [upload, setUpload] = useState<{ name: string; text: string }>();
  const [merges, setMerges] = useState<boolean>();
  const path = normalizePath(typed);
  const exists = paths.includes(path);
  const isValid = path.split('/').every((part) => part !== '' && part !== '.') && (!exists || upload !== undefined);
  const canMerge = !exists && languageOf(path) === 'yaml';
  const isMerged = canMerge && (merges ?? /^(docker-)?compose\.override\./.test(path));
  return (
    <ActionDialog
      title={editText('addFile')}
      action={editText(exists && upload ? 'replaceFile' : 'add')}
      canSubmit={isValid}
      onSubmit={async () => onAdd(path, upload?.text ?? '', isMerged)}
    >
      <TextField
        label={editText('path')}
        hint={editText('pathHint')}
        error={isValid || typed === '' ? undefined : editText(exists ? 'pathTaken' : 'pathError')}
        placeholder="config/app.conf"
        value={typed}
        onText={setTyped}
      />
      <UploadField
        label={editText('upload')}
        hint={upload ? editText('uploaded', { name: upload.name }) : editText('uploadHint')}
        onUpload={([file]) => {
          setUpload(file);
          if (file && typed === '') setTyped(paths.find((each) => `/${each}`.endsWith(`/${file.name}`)) ?? file.name);
        }}
      />
      {canMerge && <CheckField label={editText('merge')} isChecked={isMerged} onCheck={setMerges} />}
    </ActionDialog>
  );
}
