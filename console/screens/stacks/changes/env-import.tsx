import { useMemo } from 'preact/hooks';
import { toDetail } from '../../../../protocol/messages/message.ts';
import { editText } from '../../../text/edit-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { CodeEditor } from '../../../ui/code-editor.tsx';
import type { LineMark } from '../../../ui/code-mirror.tsx';
import { UploadField } from '../deploys/upload-field.tsx';
import { type EnvProblem, readEnv } from './read-env.ts';

interface EnvImportProps {
  readonly text: string;
  readonly known: ReadonlyMap<string, string | undefined>;
  /** Undefined closes the box. */
  readonly onText: (text: string | undefined) => void;
  readonly onImport: (text: string) => void;
}

const markOf = (problem: EnvProblem): LineMark => ({
  line: problem.line,
  level: 'error',
  text:
    'reason' in problem
      ? detailText(toDetail(problem.reason))
      : editText('unknownReference', { name: problem.unknown }),
});

/** Takes the text of a `.env` file. Nothing is imported until every line can be read. */
export function EnvImport({ text, known, onText, onImport }: EnvImportProps) {
  const { values, problems } = useMemo(() => readEnv(text, known), [text, known]);
  return (
    <div class="env-import column-tight">
      <CodeEditor
        label={editText('envText')}
        hint={editText('envHint')}
        placeholder="NAME=value"
        value={text}
        marks={problems.map(markOf)}
        onText={onText}
      />
      <UploadField label={editText('envUpload')} onUpload={([file]) => file && onImport(file.text)} />
      <div class="row">
        <button type="button" disabled={problems.length > 0 || values.size === 0} onClick={() => onImport(text)}>
          {editText('importAction')}
        </button>
        <button type="button" class="quiet" onClick={() => onText(undefined)}>
          {t('action.cancel')}
        </button>
      </div>
    </div>
  );
}
