import { useState } from 'preact/hooks';
import { isName } from '../../../../protocol/names.ts';
import type { Stack } from '../../../../protocol/schemas/stack.ts';
import { lines } from '../../../format/rules.ts';
import { useStacks } from '../../../store/lists.ts';
import { sourceText } from '../../../text/source-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { reviewSource } from '../review.ts';
import { ReviewDialog } from '../review-dialog.tsx';
import { variableSettings } from './variable-edits.ts';

const EMPTY = { to: '', revision: '', variables: '', routes: '' };

/** Asks where to deploy the files and images of a stack, and then shows the plan for that target. */
export function PromoteDialog({ stack, initial = EMPTY }: { readonly stack: Stack; readonly initial?: typeof EMPTY }) {
  const { name: from, revisions } = stack;
  const [draft, setDraft] = useState(initial);
  const { to, revision, variables, routes } = draft;
  const set = (key: keyof typeof EMPTY) => (text: string) => setDraft((before) => ({ ...before, [key]: text }));
  const targets = useStacks().value?.flatMap(({ name, git }) => (name === from || git ? [] : name)) ?? [];
  const load = () =>
    reviewSource(to, {
      promote: { from, ...(revision !== '' && { revision: Number(revision) }) },
      compose: { ...variableSettings({}, variables), routes: lines(routes) },
    });
  const review = async () =>
    openDialog(() => (
      <ReviewDialog title={sourceText('promoteTo', { from, to })} load={load}>
        <div>
          <button type="button" onClick={() => openDialog(() => <PromoteDialog stack={stack} initial={draft} />)}>
            {sourceText('back')}
          </button>
        </div>
      </ReviewDialog>
    ));
  return (
    <ActionDialog
      title={sourceText('promoteTitle', { from })}
      action={stackText('plan')}
      canSubmit={isName(to)}
      onSubmit={review}
    >
      <p>{sourceText('promoteHint')}</p>
      <TextField
        label={sourceText('target')}
        hint={sourceText('targetHint')}
        error={to === '' || isName(to) ? undefined : t('deploy.nameError')}
        suggestions={targets}
        value={to}
        onText={set('to')}
      />
      <ChoiceField
        label={stackText('revision')}
        value={revision}
        choices={[
          { value: '', label: sourceText('runningNow') },
          ...revisions
            .toReversed()
            .map(({ number, commit = '' }) => ({ value: String(number), label: `#${number} ${commit.slice(0, 7)}` })),
        ]}
        onChoice={set('revision')}
      />
      <TextField
        label={sourceText('targetVariables')}
        hint={sourceText('pasteHint')}
        rows={2}
        value={variables}
        onText={set('variables')}
      />
      <TextField
        label={sourceText('targetRoutes')}
        placeholder="web=shop.example.com:80"
        rows={2}
        value={routes}
        onText={set('routes')}
      />
    </ActionDialog>
  );
}
