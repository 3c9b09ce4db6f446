import { useState } from 'preact/hooks';
import { isName } from '../../../../../protocol/foundation/names.ts';
import type { Stack, StackRequest } from '../../../../../protocol/schemas/stacks/stack.ts';
import { isDeployedFromSource, sourceAppsOf } from '../../../../../protocol/stacks/stack-parts.ts';
import { lines } from '../../../../format/rules.ts';
import { useStacks } from '../../../../store/lists.ts';
import { sourceText } from '../../../../text/source-text.ts';
import { stackText } from '../../../../text/stack-text.ts';
import { t } from '../../../../text/text.ts';
import { CheckField } from '../../../../ui/check-field.tsx';
import { Collapsible } from '../../../../ui/collapsible.tsx';
import { ActionDialog, openDialog } from '../../../../ui/dialog.tsx';
import { ChoiceField, TextField } from '../../../../ui/text-field.tsx';
import { RouteRows } from '../../../workloads/fields/route-rows.tsx';
import { ListField } from '../../../workloads/fields/rows.tsx';
import { reviewSource } from '../review.ts';
import { ReviewDialog } from '../review-dialog.tsx';
import { MissingVariables } from './missing-variables.tsx';
import { answersOf, type MissingValues, variableSettings } from './variable-edits.ts';

const TEXTS = { to: '', deploy: '', variables: '', routes: '', composeFiles: '' };

type Draft = typeof TEXTS & {
  readonly prune: boolean;
  readonly missing: readonly string[];
  readonly values: MissingValues;
};

const EMPTY: Draft = { ...TEXTS, prune: false, missing: [], values: new Map() };

const requestOf = (from: string, { deploy, values, variables, routes, composeFiles, prune }: Draft): StackRequest => ({
  promote: { from, ...(deploy !== '' && { deploy: Number(deploy) }) },
  compose: {
    ...variableSettings(answersOf(values), variables),
    routes: lines(routes),
    ...(composeFiles.trim() !== '' && { composeFiles: lines(composeFiles) }),
  },
  prune,
});

/** Asks where to deploy the files and images of a stack, and then shows the plan for that target. */
export function PromoteDialog({ stack, initial = EMPTY }: { readonly stack: Stack; readonly initial?: Draft }) {
  const { name: from, deploys = [] } = stack;
  const [draft, setDraft] = useState(initial);
  const { to, deploy, variables, routes } = draft;
  const set = (key: keyof typeof TEXTS) => (text: string) => setDraft((before) => ({ ...before, [key]: text }));
  const stacks = useStacks().value?.filter(isDeployedFromSource) ?? [];
  const targets = stacks.flatMap(({ name, git }) => (name === from || git ? [] : name));
  let { missing } = draft;
  const load = async () => {
    const planned = await reviewSource(to, requestOf(from, draft));
    missing = planned.plan.unsetVariables ?? [];
    return planned;
  };
  const review = async () =>
    openDialog(() => (
      <ReviewDialog title={sourceText('promoteTo', { from, to })} load={load}>
        <div>
          <button
            type="button"
            onClick={() => openDialog(() => <PromoteDialog stack={stack} initial={{ ...draft, missing }} />)}
          >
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
        label={stackText('deployNumber')}
        value={deploy}
        choices={[
          { value: '', label: sourceText('runningNow') },
          ...deploys
            .filter(({ isRetained, state }) => isRetained && state === 'succeeded')
            .map(({ number, commit = '' }) => ({ value: String(number), label: `#${number} ${commit.slice(0, 7)}` })),
        ]}
        onChoice={set('deploy')}
      />
      <MissingVariables
        names={missing}
        values={draft.values}
        canUnset
        onChange={(values) => setDraft({ ...draft, values })}
      />
      <TextField
        label={sourceText('targetVariables')}
        hint={sourceText('pasteHint')}
        rows={2}
        value={variables}
        onText={set('variables')}
      />
      <RouteRows
        apps={sourceAppsOf(stack).map(({ name }) => name)}
        label={sourceText('targetRoutes')}
        value={routes}
        onText={set('routes')}
      />
      <Collapsible title={stackText('options')} summary="">
        <div class="column">
          <ListField
            label={sourceText('composeFiles')}
            hint={sourceText('targetFilesHint')}
            value={draft.composeFiles}
            onText={set('composeFiles')}
          />
          <CheckField
            label={stackText('prune')}
            isChecked={draft.prune}
            onCheck={(prune) => setDraft({ ...draft, prune })}
          />
        </div>
      </Collapsible>
    </ActionDialog>
  );
}
