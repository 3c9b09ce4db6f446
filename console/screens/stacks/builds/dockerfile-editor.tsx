import { useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { problemOf } from '../../../api/problem.ts';
import { buildText } from '../../../text/build-text.ts';
import { t } from '../../../text/text.ts';
import { CodeEditor } from '../../../ui/code-editor.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';

interface DockerfileEditorProps {
  /** The generated Dockerfile, or a function that fetches it when the user asks. */
  readonly generated: string | (() => Promise<string>);
  /** The user's version. It is empty while the generated one is used. */
  readonly value: string;
  readonly onText: (text: string) => void;
  readonly label?: string;
  readonly error?: string | undefined;
}

/** Shows a generated Dockerfile, and lets the user edit it. Only an edit is reported, so an unchanged file keeps following the source. */
export function DockerfileEditor({ generated, value, onText, label = 'Dockerfile', error }: DockerfileEditorProps) {
  const [result, setResult] = useState<{ text?: string; problem?: Problem; isBusy?: boolean }>({});
  const [isCleared, setCleared] = useState(false);
  const original = typeof generated === 'string' ? generated : result.text;
  const load = async () => {
    if (typeof generated === 'string') return;
    setResult({ isBusy: true });
    setResult(
      await generated().then(
        (text) => ({ text }),
        (failure: unknown) => ({ problem: problemOf(failure) }),
      ),
    );
  };
  const edit = (text: string) => {
    setCleared(text === '');
    onText(text === original ? '' : text);
  };
  const discard = () => {
    setCleared(false);
    onText('');
  };
  const isEdited = value !== '' || isCleared;
  const shown = isEdited ? value : original;
  return (
    <div class="column-tight whole">
      {shown !== undefined && (
        <CodeEditor
          label={label}
          hint={buildText(value === '' ? 'generatedHint' : 'editedHint')}
          error={error}
          value={shown}
          onText={edit}
        />
      )}
      {result.problem && <ProblemBox problem={result.problem} />}
      <div class="row">
        {shown === undefined && (
          <button type="button" disabled={result.isBusy} onClick={() => void load()}>
            {result.isBusy ? t('state.working') : buildText('showGenerated')}
          </button>
        )}
        {!isEdited && <FeatureLabel of="generated-dockerfiles" />}
        {isEdited && (
          <button type="button" onClick={discard}>
            {buildText('discardEdits')}
          </button>
        )}
      </div>
    </div>
  );
}
