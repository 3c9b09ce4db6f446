import { useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { fileText } from '../../../api/files.ts';
import { problemOf } from '../../../api/problem.ts';
import { t } from '../../../text/text.ts';
import { CodeEditor, languageOf } from '../../../ui/code-editor.tsx';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { Field } from '../../../ui/field.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { type FileDraft, newFile } from './file-draft.ts';
import { errorAt, type FieldsProps } from './form-fields.tsx';

interface FilesFieldsProps extends FieldsProps {
  readonly app: { readonly stack: string; readonly app: string };
}

/** Edits the configuration files that are mounted into the container. */
export function FilesFields({ app, form: { files }, errors, wasSubmitted, onChange }: FilesFieldsProps) {
  const change = (key: string, to: Partial<FileDraft>): void =>
    onChange({ files: files.map((file) => (file.key === key ? { ...file, ...to } : file)) });
  return (
    <Collapsible
      title={t('deploy.files')}
      summary={
        [...new Set(files.map(({ path, before }) => before?.directory ?? path))].join(' · ') || t('deploy.filesNone')
      }
      hasError={wasSubmitted && errorAt(errors, '/spec/files') !== undefined}
    >
      <div class="column">
        {files.map((file, index) => (
          <OneFile
            key={file.key}
            app={app}
            file={file}
            error={(part) => {
              const isEmpty = part === 'path' && file.path === '' && !wasSubmitted;
              return isEmpty ? undefined : errorAt(errors, `/spec/files/${index}/${part}`);
            }}
            onChange={(to) => change(file.key, to)}
            onRemove={() => onChange({ files: files.filter(({ key }) => key !== file.key) })}
          />
        ))}
        <div class="row">
          <button type="button" onClick={() => onChange({ files: [...files, newFile(`new-${Date.now()}`)] })}>
            {t('deploy.fileAdd')}
          </button>
        </div>
      </div>
    </Collapsible>
  );
}

interface OneFileProps {
  readonly app: { readonly stack: string; readonly app: string };
  readonly file: FileDraft;
  readonly error: (part: 'path' | 'mode' | 'content') => string | undefined;
  readonly onChange: (to: Partial<FileDraft>) => void;
  readonly onRemove: () => void;
}

function OneFile({ app, file: { path, mode, content, before }, error, onChange, onRemove }: OneFileProps) {
  return (
    <fieldset class="file">
      <legend class="visually-hidden">{path || t('deploy.file')}</legend>
      <div class="form-grid">
        <Field label={t('deploy.filePath')} hint={t('deploy.filePathHint')} error={error('path')}>
          {(inputProps) => (
            <input
              {...inputProps}
              value={path}
              placeholder="/etc/app/app.conf"
              spellcheck={false}
              onInput={({ currentTarget }) => onChange({ path: currentTarget.value })}
            />
          )}
        </Field>
        <Field label={t('deploy.fileMode')} hint={t('deploy.fileModeHint')} error={error('mode')}>
          {(inputProps) => (
            <input
              {...inputProps}
              value={mode}
              placeholder="0444"
              onInput={({ currentTarget }) => onChange({ mode: currentTarget.value })}
            />
          )}
        </Field>
        {content === undefined ? (
          <KeptContent
            app={app}
            sha256={before?.sha256}
            sizeBytes={before?.sizeBytes ?? 0}
            onText={(text) => onChange({ content: text })}
          />
        ) : (
          <CodeEditor
            label={t('deploy.fileContent')}
            language={languageOf(path)}
            error={error('content')}
            value={content}
            onText={(text) => onChange({ content: text })}
          />
        )}
      </div>
      <button type="button" class="quiet" onClick={onRemove}>
        {t('deploy.fileRemove')}
      </button>
    </fieldset>
  );
}

interface KeptContentProps {
  readonly app: { readonly stack: string; readonly app: string };
  readonly sha256: string | undefined;
  readonly sizeBytes: number;
  readonly onText: (text: string) => void;
}

/** Stands in for a file's stored content, which is loaded when the user clicks Edit. */
function KeptContent({ app, sha256, sizeBytes, onText }: KeptContentProps) {
  const [problem, setProblem] = useState<Problem>();
  const [isBinary, setBinary] = useState(false);
  const fetchIt = async (): Promise<void> => {
    if (sha256 === undefined) return;
    try {
      const text = await fileText(app, sha256);
      if (text === undefined) setBinary(true);
      else onText(text);
    } catch (error) {
      setProblem(problemOf(error));
    }
  };
  return (
    <div class="whole row">
      <span class="muted">{t('deploy.fileKept', { size: formatBytes(sizeBytes) })}</span>
      {isBinary && <span class="muted">{t('deploy.fileBinary')}</span>}
      {sha256 !== undefined && !isBinary && (
        <button type="button" onClick={() => void fetchIt()}>
          {t('deploy.fileChange')}
        </button>
      )}
      {problem !== undefined && <ProblemBox problem={problem} />}
    </div>
  );
}
