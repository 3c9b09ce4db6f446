import { useEffect, useState } from 'preact/hooks';
import { hasNewToken } from '../../../protocol/build-settings.ts';
import type { Problem } from '../../../protocol/schemas/common.ts';
import { call } from '../../api/client.ts';
import { problemOf, unlessMissing } from '../../api/problem.ts';
import { DraftStore } from '../../store/draft-store.ts';
import { linkTo } from '../../store/link.ts';
import { useStacks } from '../../store/lists.ts';
import { useAsync } from '../../store/resource.ts';
import { goTo } from '../../store/router.ts';
import { buildText } from '../../text/build-text.ts';
import { sourceText } from '../../text/source-text.ts';
import { stackText } from '../../text/stack-text.ts';
import { t } from '../../text/text.ts';
import { PageHead, Panel } from '../../ui/panel.tsx';
import { ProblemBox } from '../../ui/problem-box.tsx';
import { ResourceView } from '../../ui/resource-view.tsx';
import { settingsOfDraft, tokenSecretName } from './git/git-draft.ts';
import { GeneratedFields, RepositoryFields } from './git/git-fields.tsx';
import { isDeployable, type Review, reviewHead, reviewSource } from './review.ts';
import { ReviewView } from './review-dialog.tsx';
import { gitRequestOf, isFromGit, isValid, newDraft, requestOf, type StackDraft } from './stack-draft.ts';
import { FileFields, OptionFields, SourceFields } from './stack-fields.tsx';
import { usePlanConfirmation } from './use-plan-confirmation.tsx';

/** The input by stack name, so that it survives a failed deploy or a visit to another screen. */
const drafts = new DraftStore<StackDraft>();

/** Deploys a repository or a Compose file after the user has seen its plan. `name` is empty for a new stack. */
export function StackForm({ name }: { readonly name: string }) {
  const result = useAsync(name, () => openDraft(name));
  return (
    <>
      <PageHead
        crumbs={<a href={linkTo(['stacks'])}>{t('nav.stacks')}</a>}
        title={name === '' ? stackText('deploy') : buildText('edit', { name })}
      />
      <ResourceView of={result}>{(initial) => <Form name={name} initial={initial} />}</ResourceView>
    </>
  );
}

async function openDraft(name: string): Promise<StackDraft> {
  const earlier = drafts.find(name);
  if (name === '') return earlier ?? newDraft(name);
  const params = { group: name };
  const [source, git] = await Promise.all([
    unlessMissing(call('getStackSource', { params })),
    unlessMissing(call('getGitStack', { params })),
  ]);
  const fresh = newDraft(name, { source, settings: git?.settings });
  const baseOf = ({ stored }: StackDraft) => JSON.stringify([stored.source?.revision, stored.settings]);
  // An older draft would undo what has been deployed since.
  return earlier !== undefined && baseOf(earlier) === baseOf(fresh) ? earlier : fresh;
}

const needsKey = (draft: StackDraft): boolean =>
  isFromGit(draft) && draft.git.auth === 'deploy-key' && draft.git.authSecret === '';

/** Saves the repository without deploying it, which generates its deploy key. */
async function generateKey({ name: group, git, stored }: StackDraft): Promise<Partial<StackDraft>> {
  const body = { ...settingsOfDraft(git, stored.settings), deploy: false };
  const { settings } = await call('connectStack', { params: { group }, body });
  return { stored: { ...stored, settings }, git: { ...git, authSecret: settings.auth?.secret ?? '' } };
}

async function reviewDraft(draft: StackDraft): Promise<Review> {
  const { name: group, git, stored } = draft;
  if (!isFromGit(draft)) return reviewSource(group, requestOf(draft));
  if (hasNewToken(git))
    await call('setSecret', {
      params: { group, secret: tokenSecretName(stored.settings) },
      body: { value: git.token },
    });
  return reviewHead(group, gitRequestOf(draft));
}

function Form({ name, initial }: { readonly name: string; readonly initial: StackDraft }) {
  const [draft, setDraft] = useState(initial);
  const [result, setResult] = useState<{ draft: StackDraft; review?: Review; problem?: Problem }>();
  const [isBusy, setBusy] = useState(false);
  // Generating a deploy key creates the stack, and the draft then belongs to that stack.
  const isNew = name === '' && draft.stored.settings === undefined;
  useEffect(() => {
    drafts.discard(name);
    drafts.save(isNew ? '' : draft.name, draft);
  }, [draft]);
  const isTaken = useStacks().value?.some((stack) => stack.name === draft.name) ?? false;
  // An empty form would reset the git settings of an existing stack.
  const canPlan = isValid(draft) && !(isNew && isTaken && isFromGit(draft));
  const onChange = (change: Partial<StackDraft>): void => setDraft((before) => ({ ...before, ...change }));
  const { review, problem } = result ?? {};
  // An outdated plan stays visible, so that the user can work through its errors.
  const isOutdated = result?.draft !== draft;
  const ready = !isOutdated && review !== undefined && isDeployable(review) ? review : undefined;
  const { isConfirmed, acceptedRisks, field } = usePlanConfirmation(ready?.plan);

  const send = (action: () => Promise<void>) => (event: Event) => {
    event.preventDefault();
    setBusy(true);
    action()
      .catch((error: unknown) => setResult({ draft, problem: problemOf(error) }))
      .finally(() => setBusy(false));
  };
  const plan = send(async () =>
    needsKey(draft) ? onChange(await generateKey(draft)) : setResult({ draft, review: await reviewDraft(draft) }),
  );
  const deploy = send(async () => {
    if (ready === undefined) return;
    const link = await ready.deploy(acceptedRisks);
    drafts.discard(name);
    // A git stack keeps its settings even if the push fails.
    if (isFromGit(draft)) drafts.discard(draft.name);
    else drafts.save(draft.name, draft);
    goTo(link);
  });

  const props = { draft, onChange };
  const missing = review?.git?.missingVariables ?? review?.plan.unsetVariables ?? [];
  return (
    <form class="deploy" onSubmit={plan}>
      <div class="stack">
        {name !== '' && isTaken && initial.compose === '' && !isFromGit(initial) && (
          <p class="note">{sourceText('noSource')}</p>
        )}
        <SourceFields {...props} isNew={isNew} isTaken={isTaken} missing={missing} />
        {isFromGit(draft) && <GeneratedFields {...props} plan={review?.git} />}
        {isFromGit(draft) ? <RepositoryFields {...props} /> : <FileFields {...props} />}
        <OptionFields {...props} />
      </div>
      <aside class="stack">
        <Panel title={t('plan.title')}>
          <div class="stack-tight" aria-live="polite">
            {isOutdated && <p class="muted">{stackText(result === undefined ? 'planHint' : 'planOutdated')}</p>}
            {review !== undefined && <ReviewView review={review} />}
            {problem !== undefined && <ProblemBox problem={problem} />}
          </div>
        </Panel>
        {field}
        <button type="submit" class={ready ? undefined : 'primary'} disabled={isBusy || !canPlan}>
          {isBusy ? t('state.working') : needsKey(draft) ? buildText('generateKey') : stackText('plan')}
        </button>
        <button type="button" class={ready && 'primary'} disabled={isBusy || !ready || !isConfirmed} onClick={deploy}>
          {t('deploy.action')}
        </button>
      </aside>
    </form>
  );
}
