import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { crashVariableOf, isBeforeFirstSuccess } from '../../../../protocol/data/add-postgres.ts';
import { hasNewToken } from '../../../../protocol/stacks/build-settings.ts';
import { call } from '../../../api/client.ts';
import { problemOf, unlessMissing } from '../../../api/problem.ts';
import { DraftStore } from '../../../store/draft-store.ts';
import { useAsync } from '../../../store/resource.ts';
import { route } from '../../../store/router.ts';
import { useUnloadWarning } from '../../../store/use-unload-warning.ts';
import { buildText } from '../../../text/build-text.ts';
import { newText } from '../../../text/new-text.ts';
import { sourceText } from '../../../text/source-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { RouteRows } from '../../workloads/fields/route-rows.tsx';
import { NewHead, StackNameField, type Suggest, useFirstField, WithNames } from '../new/new-parts.tsx';
import { nameInCompose, nameInUrl } from '../new/suggest-name.ts';
import { useLaunch } from '../new/use-launch.tsx';
import { settingsOfDraft, tokenSecretName, withUrl } from './git/git-draft.ts';
import { GeneratedFields, LoginFields, RepositoryFields } from './git/git-fields.tsx';
import { type Review, reviewHead, reviewSource } from './review.ts';
import { MissingVariables } from './source/missing-variables.tsx';
import {
  gitRequestOf,
  hasValidOptions,
  isFromGit,
  isValid,
  newDraft,
  requestOf,
  type StackDraft,
} from './stack-draft.ts';
import { ComposeFields, FileFields, OptionFields, VariablesField } from './stack-fields.tsx';
import { usePostgresOffer } from './use-postgres-offer.tsx';

/** The input by stack name, so that it survives a failed deploy or a visit to another screen. */
const drafts = new DraftStore<StackDraft>();
/** No stack has such a name. */
const newKey = (kind: StackDraft['kind']): string => `new ${kind}`;

/** Creates a stack from a repository or a Compose file. */
export function NewStackForm({ kind }: Pick<StackDraft, 'kind'>) {
  const initial = drafts.find(newKey(kind)) ?? { ...newDraft(''), kind, wantsUrl: true };
  return (
    <>
      <NewHead title={newText(`${kind}.title`)} />
      <WithNames>{(suggest) => <Form initial={initial} suggest={suggest} />}</WithNames>
    </>
  );
}

/** Edits the source of a stack, and deploys it after the user has seen its plan. */
export function StackForm({ name }: { readonly name: string }) {
  const result = useAsync(name, () => openDraft(name));
  return (
    <>
      <NewHead title={buildText('edit', { name })} stack={name} />
      <ResourceView of={result}>{(initial) => <Form initial={initial} />}</ResourceView>
    </>
  );
}

async function openDraft(name: string): Promise<StackDraft> {
  const earlier = drafts.find(name);
  const params = { stack: name };
  const [source, git, stack, problems] = await Promise.all([
    unlessMissing(call('getStackSource', { params })),
    unlessMissing(call('getGitStack', { params })),
    unlessMissing(call('getStack', { params })),
    unlessMissing(call('listProblems', { query: params })),
  ]);
  const fresh = newDraft(name, { source, settings: git?.settings, hasWorked: !isBeforeFirstSuccess(stack) });
  const baseOf = ({ stored }: StackDraft) => JSON.stringify([stored.source?.deploy, stored.settings, stored.hasWorked]);
  // An older draft would undo what has been deployed since.
  const draft = earlier !== undefined && baseOf(earlier) === baseOf(fresh) ? earlier : fresh;
  return {
    ...draft,
    stored: { ...draft.stored, crashVariable: crashVariableOf(problems?.items ?? []) },
    // The button of a problem opens the form with this choice.
    ...(route.value.query.get('add') === 'postgres' && { wantsPostgres: true }),
  };
}

const needsKey = (draft: StackDraft): boolean =>
  isFromGit(draft) && draft.git.auth === 'deploy-key' && draft.git.authSecret === '';

/** Saves the repository without deploying it, which generates its deploy key. */
async function generateKey({ name: stack, git, stored }: StackDraft): Promise<Partial<StackDraft>> {
  const body = { ...settingsOfDraft(git, stored.settings), deploy: false };
  const { settings } = await call('connectStack', { params: { stack }, body });
  return { stored: { ...stored, settings }, git: { ...git, authSecret: settings.auth?.secret ?? '' } };
}

/** Plans a draft. If the stack would have no URL, it plans again with the route that the agent suggests. */
async function reviewDraft(draft: StackDraft): Promise<Review> {
  const { name: stack, git, stored, routes, wantsUrl } = draft;
  const plan = (each: StackDraft) =>
    isFromGit(each) ? reviewHead(stack, gitRequestOf(each)) : reviewSource(stack, requestOf(each));
  if (isFromGit(draft) && hasNewToken(git))
    await call('setSecret', {
      params: { stack, secret: tokenSecretName(stored.settings) },
      body: { value: git.token },
    });
  const review = await plan(draft);
  const added = wantsUrl && review.plan.suggestedRoute;
  return added ? plan({ ...draft, routes: `${routes}\n${added.app}=${added.port}` }) : review;
}

const isRefusal = (error: unknown): boolean => JSON.stringify(problemOf(error)).includes('"build-source.denied"');

/** `suggest` is present only for a new stack. */
function Form({ initial, suggest }: { readonly initial: StackDraft; readonly suggest?: Suggest }) {
  const [draft, setDraft] = useState(initial);
  const { name, kind, git } = draft;
  useUnloadWarning(draft !== useRef(initial).current);
  const isFirst = suggest !== undefined;
  // Generating a deploy key creates the stack, and the draft then belongs to that stack.
  const isNew = isFirst && draft.stored.settings === undefined;
  useLayoutEffect(() => {
    if (isFirst) drafts.discard(newKey(kind));
    drafts.save(isNew ? newKey(kind) : name, draft);
  }, [draft]);
  const onChange = (change: Partial<StackDraft>): void =>
    setDraft((before) => {
      const after = { ...before, ...change };
      const nameOf = (each: StackDraft) =>
        suggest?.(isFromGit(each) ? nameInUrl(each.git.git) : nameInCompose(each.compose));
      const isSuggested = isNew && change.name === undefined && ['', nameOf(before)].includes(before.name);
      return isSuggested ? { ...after, name: nameOf(after) ?? '' } : after;
    });
  const postgres = usePostgresOffer({ draft, onChange });
  const launch = useLaunch({
    input: draft,
    newName: isNew ? name : undefined,
    isFirst,
    isValid: isValid(draft),
    action: needsKey(draft) ? buildText('generateKey') : undefined,
    addDatabase: postgres.prepare,
    async load() {
      if (needsKey(draft)) return void onChange(await generateKey(draft));
      return reviewDraft(draft).catch((error: unknown) => {
        if (git.auth === 'none' && isRefusal(error)) onChange({ git: { ...git, auth: 'token' } });
        throw error;
      });
    },
    onStart() {
      if (isFirst) drafts.discard(newKey(kind));
      // A git stack keeps its settings even if the push fails.
      if (isFromGit(draft)) drafts.discard(name);
      else drafts.save(name, draft);
    },
  });
  const { review } = launch;
  const props = { draft, plan: review?.plan, onChange };
  const hasLogin = !isFirst || git.auth !== 'none';
  const options = (
    <div class="column">
      {isFromGit(draft) && <RepositoryFields {...props} />}
      {isFromGit(draft) && !hasLogin && <LoginFields {...props} />}
      <VariablesField {...props} />
      {(isFirst || initial.wantsUrl) && (
        <CheckField
          label={newText('wantsUrl')}
          isChecked={draft.wantsUrl}
          onCheck={(wantsUrl) => onChange({ wantsUrl })}
        />
      )}
      <RouteRows
        label={stackText('routes')}
        apps={review?.plan.apps.map((each) => each.name) ?? []}
        value={draft.routes}
        onText={(routes) => onChange({ routes })}
      />
      {!isFromGit(draft) && <FileFields {...props} />}
      <OptionFields {...props} />
    </div>
  );
  return (
    <form ref={useFirstField(isFirst)} class="column new-form" onSubmit={launch.submit}>
      {!isFirst && initial.compose === '' && !isFromGit(initial) && <p class="note">{sourceText('noSource')}</p>}
      <div class="panel panel-body column">
        {isFromGit(draft) ? (
          <TextField
            label={buildText('git')}
            hint={sourceText('urlHint')}
            placeholder="https://git.example.com/team/shop.git"
            value={git.git}
            onText={(text) => onChange({ git: withUrl(git, text.trim()) })}
          />
        ) : (
          <ComposeFields {...props} />
        )}
        <StackNameField name={name} isNew={isNew} onText={(text) => onChange({ name: text })} />
        {isFromGit(draft) && hasLogin && <LoginFields {...props} />}
        {postgres.fieldOf(review)}
        <MissingVariables
          names={postgres.missingOf(review)}
          values={draft.values}
          canUnset={!isFirst}
          onChange={(values) => onChange({ values })}
        />
        {!isFirst && draft.stored.settings !== undefined && (
          <CheckField
            label={sourceText('wantsHead')}
            isChecked={draft.wantsHead === true}
            onCheck={(wantsHead) => onChange({ wantsHead })}
          />
        )}
        {!isFirst && draft.stored.settings === undefined && (
          <CheckField
            label={newText('connect')}
            isChecked={isFromGit(draft)}
            onCheck={(isChecked) => onChange({ kind: isChecked ? 'git' : 'compose' })}
          />
        )}
      </div>
      {isFromGit(draft) && <GeneratedFields draft={draft} onChange={onChange} plan={review?.git} />}
      {isFirst ? (
        <Collapsible
          title={newText('more')}
          summary={newText(`more.${kind}`)}
          hasError={!hasValidOptions(draft) || launch.hasClash}
        >
          {options}
        </Collapsible>
      ) : (
        <div class="panel panel-body">{options}</div>
      )}
      {launch.footer}
    </form>
  );
}
