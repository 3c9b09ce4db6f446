import { useState } from 'preact/hooks';
import { headAwaitsVariables } from '../../../../protocol/head-awaits-variables.ts';
import type { Problem } from '../../../../protocol/schemas/common.ts';
import type { Stack } from '../../../../protocol/schemas/stack.ts';
import type { StackSettings, StackVariable } from '../../../../protocol/schemas/stack-source.ts';
import type { InstalledTemplate } from '../../../../protocol/schemas/template.ts';
import { call } from '../../../api/client.ts';
import { problemOf } from '../../../api/problem.ts';
import { sourceText } from '../../../text/source-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { templateText } from '../../../text/template-text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { type Review, reviewHead, reviewSource } from '../review.ts';
import { ReviewDialog } from '../review-dialog.tsx';
import { useSource } from './files-panel.tsx';
import { changesOf, NO_EDITS, variableSettings } from './variable-edits.ts';
import { VariableFields } from './variable-fields.tsx';

/** Edits the variables of a stack. A user who may not deploy sees only their names. */
export function VariablesTab({ stack }: { readonly stack: Stack }) {
  return (
    <ResourceView of={useSource(stack.name)}>
      {({ variables, template }) => (
        <IfAllowed
          permission="stack.deploy"
          fallback={
            <Panel title={stackText('variables')}>
              {variables.length === 0 && <p class="muted">{sourceText('noVariables')}</p>}
              <Facts facts={variables.map((each) => [each.name, describe(each)])} />
            </Panel>
          }
        >
          <Editor stack={stack} variables={variables} template={template} />
        </IfAllowed>
      )}
    </ResourceView>
  );
}

const describe = ({ origin, isUsed, isSecret, isPending }: StackVariable): string =>
  [
    sourceText(isPending ? 'pending' : `origin.${origin}`),
    isUsed || isPending ? [] : sourceText('unused'),
    isSecret ? sourceText('secretValue') : [],
  ]
    .flat()
    .join(' ');

function describeIn(template: InstalledTemplate | undefined, variable: StackVariable): string {
  const { kind, description } = template?.variables.find(({ name }) => name === variable.name) ?? {};
  const isFilled = (kind === 'generated' || kind === 'url') && variable.isUsed && !variable.isPending;
  return [description, isFilled ? templateText(`kind.${kind}`) : describe(variable)].filter(Boolean).join(' · ');
}

/** Keeps the deployed commit, unless the latest one failed for lack of these variables. New build arguments need a push, which builds. */
async function reviewVariables(stack: Stack, settings: StackSettings): Promise<Review> {
  const { name, git } = stack;
  if (headAwaitsVariables(stack, settings)) return reviewHead(name, settings);
  const review = await reviewSource(name, { compose: settings });
  return git !== undefined && review.plan.builds?.length ? reviewHead(name, { ...settings, keepCommit: true }) : review;
}

interface EditorProps {
  readonly stack: Stack;
  readonly variables: readonly StackVariable[];
  readonly template: InstalledTemplate | undefined;
}

function Editor({ stack, variables: stored, template }: EditorProps) {
  const params = { group: stack.name };
  const [edits, setEdits] = useState(NO_EDITS);
  const [text, setText] = useState('');
  // The values stay out of the resource cache: each read is audited, and they must not outlive this tab.
  const [revealed, setRevealed] = useState<readonly StackVariable[]>();
  const [problem, setProblem] = useState<Problem>();
  const attempt = (action: () => Promise<void>) => (): void => {
    setProblem(undefined);
    action().catch((error: unknown) => setProblem(problemOf(error)));
  };
  const missing = stack.git?.push?.missingVariables?.filter((name) => stored.every((each) => each.name !== name)) ?? [];
  const variables = [...missing.map((name): StackVariable => ({ name, origin: 'unset', isUsed: true })), ...stored];
  const changes = changesOf(edits, variables);
  const settings = changes === undefined ? {} : variableSettings(changes, text);
  const isChanged = Object.keys(settings).length > 0;
  const canDeploy = isChanged || (changes !== undefined && variables.some(({ isPending }) => isPending));
  const toggle = attempt(async () =>
    setRevealed(revealed ? undefined : (await call('getStackValues', { params })).variables),
  );
  const save = attempt(async () => {
    await call('saveStackSettings', { params, body: settings });
    setEdits(NO_EDITS);
    setText('');
    setRevealed(undefined);
  });
  const review = (): void =>
    openDialog(() => (
      <ReviewDialog title={sourceText('deployVariables')} load={() => reviewVariables(stack, settings)} />
    ));
  const rows = variables.map((each) => ({
    name: each.name,
    hint: describeIn(template, each),
    hasValue: each.origin !== 'unset',
    // The next push would bring back what a repository's env file has.
    canRemove: each.origin !== 'unset' && !(stack.git && each.origin === 'file'),
    value: revealed?.find(({ name }) => name === each.name)?.value,
  }));
  return (
    <Panel
      title={stackText('variables')}
      actions={
        <button type="button" onClick={toggle}>
          {sourceText(revealed ? 'hideValues' : 'showValues')}
        </button>
      }
    >
      <div class="stack">
        <p class="muted">{sourceText('variablesHint')}</p>
        <VariableFields rows={rows} edits={edits} isRevealed={revealed !== undefined} onChange={setEdits} />
        <TextField label={sourceText('paste')} hint={sourceText('pasteHint')} rows={3} value={text} onText={setText} />
        {problem !== undefined && <ProblemBox problem={problem} />}
        <div class="row">
          {(stack.hasSource || stack.git) && (
            <button type="button" class="primary" disabled={!canDeploy} onClick={review}>
              {stackText('plan')}
            </button>
          )}
          <button type="button" disabled={!isChanged} onClick={save}>
            {sourceText('saveOnly')}
          </button>
        </div>
      </div>
    </Panel>
  );
}
