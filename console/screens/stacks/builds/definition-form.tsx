import { useRef, useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { type DefinitionName, queueName } from '../../../../protocol/stacks/build-summary.ts';
import { open } from '../../../api/client.ts';
import { problemOf } from '../../../api/problem.ts';
import { linkTo } from '../../../store/link.ts';
import { useAsync } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { useUnloadWarning } from '../../../store/use-unload-warning.ts';
import { buildText } from '../../../text/build-text.ts';
import { t } from '../../../text/text.ts';
import { PageHead } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import {
  checkDraft,
  type Draft,
  type DraftErrors,
  draftOf,
  errorsIn,
  type Original,
  saveDraft,
} from './definition-draft.ts';
import { AutomationFields, OptionalFields, RecipeFields, SourceFields } from './definition-fields.tsx';
import { LimitFields } from './git-source-fields.tsx';

/** Loads a definition once, so that saving fails if another user has changed it since. */
export function EditScreen(params: DefinitionName) {
  const result = useAsync<Original>(queueName(params), async (signal) => {
    const response = await open('getBuildDefinition', { params, signal });
    return { definition: await response.json(), etag: response.headers.get('etag') ?? '' };
  });
  return <ResourceView of={result}>{(original) => <DefinitionForm original={original} />}</ResourceView>;
}

/** Creates a build definition, or edits `original`. */
export function DefinitionForm({ original }: { readonly original?: Original }) {
  const [draft, setDraft] = useState(() => draftOf(original?.definition));
  useUnloadWarning(draft !== useRef(draft).current);
  const [errors, setErrors] = useState<DraftErrors>({});
  const [problem, setProblem] = useState<Problem>();
  const [isBusy, setBusy] = useState(false);
  const link = linkTo(['builds', draft.stack, draft.definition]);
  const onChange = (change: Partial<Draft>): void => {
    setDraft((before) => ({ ...before, ...change }));
    setErrors((before) => Object.fromEntries(Object.entries(before).filter(([name]) => !(name in change))));
  };
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    const found = checkDraft(draft);
    setErrors(found);
    setProblem(undefined);
    if (Object.keys(found).length > 0) return;
    setBusy(true);
    try {
      if (await saveDraft(draft, original)) goTo(link);
      else setErrors({ definition: buildText('exists') });
    } catch (error) {
      const refused = errorsIn(problemOf(error));
      setErrors(refused);
      if (!problemOf(error).codedDetail?.code.startsWith('http.') || Object.keys(refused).length === 0)
        setProblem(problemOf(error));
    } finally {
      setBusy(false);
    }
  };
  const form = { draft, errors, onChange };
  return (
    <>
      <PageHead
        crumbs={<a href={linkTo(['builds'])}>{t('nav.builds')}</a>}
        title={original ? buildText('edit', { name: queueName(draft) }) : buildText('new')}
      />
      <form class="deploy" onSubmit={(event) => void submit(event)}>
        <div class="column">
          <SourceFields form={form} isNew={original === undefined} />
          <RecipeFields form={form} />
          <OptionalFields form={form} />
          <LimitFields {...form} />
        </div>
        <aside class="column">
          <AutomationFields form={form} />
          {problem !== undefined && <ProblemBox problem={problem} />}
          {problem === undefined && Object.keys(errors).length > 0 && (
            <p class="problem" role="alert">
              {buildText('fixErrors')}
            </p>
          )}
          <button type="submit" class="primary" disabled={isBusy}>
            {t(isBusy ? 'state.working' : 'action.save')}
          </button>
          <a class="button" href={original ? link : linkTo(['builds'])}>
            {t('action.cancel')}
          </a>
        </aside>
      </form>
    </>
  );
}
