import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { isName } from '../../../../protocol/foundation/names.ts';
import { isNameTaken } from '../../../../protocol/stacks/stack-parts.ts';
import { listAll } from '../../../api/pages.ts';
import type { DraftStore } from '../../../store/draft-store.ts';
import { linkTo } from '../../../store/link.ts';
import { useStacks } from '../../../store/lists.ts';
import { me } from '../../../store/permissions.ts';
import { useAsync } from '../../../store/resource.ts';
import { chosenTeam } from '../../../store/session.ts';
import { useUnloadWarning } from '../../../store/use-unload-warning.ts';
import { buildText } from '../../../text/build-text.ts';
import { newText } from '../../../text/new-text.ts';
import { sourceText } from '../../../text/source-text.ts';
import { t } from '../../../text/text.ts';
import { PageHead } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { BinNote } from '../deploys/bin.tsx';
import { uniqueName } from './suggest-name.ts';
import '../../../style/new.css';

/** The heading of a form. It leads back to New, or to the stack that the form changes. */
export const NewHead = ({ title, stack }: { readonly title: string; readonly stack?: string }) => (
  <PageHead
    crumbs={<a href={linkTo(stack ? ['stacks', stack] : ['new'])}>{stack || newText('new')}</a>}
    title={title}
  />
);

/** Lists the teams for which the user can create something. A mesh admin needs none. */
const ownTeams = (): string[] =>
  me.value?.role === 'member' ? (me.value.teams ?? []).flatMap(({ team, role }) => (role === 'guest' ? [] : team)) : [];

/** Derives an unused name of a stack from a text. */
export type Suggest = (text: string) => string;

/** Loads the names in use once, so that a suggested name does not change while the user types. */
export function WithNames({ children }: { readonly children: (suggest: Suggest) => ComponentChildren }) {
  const result = useAsync('stacks', async (signal) =>
    (await Promise.all([false, true].map((bin) => listAll('listStacks', { query: { bin } }, signal)))).flat(),
  );
  // Names are unique in the mesh, and a team cannot see those of the others.
  const [team, other] = ownTeams();
  const withTeam = (text: string) => (text && team && !other && !text.startsWith(team) ? `${team}-${text}` : text);
  return (
    <ResourceView of={result}>
      {(stacks) =>
        children((text) =>
          uniqueName(
            withTeam(text),
            stacks.map(({ name }) => name),
          ),
        )
      }
    </ResourceView>
  );
}

/** Holds the input of a form, and keeps it while the user visits other screens. */
export function useDraft<T>(store: DraftStore<T>, key: string, initial: T): [T, (change: Partial<T>) => void] {
  const [draft, setDraft] = useState(() => store.find(key) ?? initial);
  const opened = useRef(draft);
  useLayoutEffect(() => {
    if (draft !== opened.current) store.save(key, draft);
  }, [draft]);
  useUnloadWarning(draft !== opened.current);
  return [draft, (change) => setDraft((before) => ({ ...before, ...change }))];
}

/** Returns the `ref` of a form whose first field gets the focus, so that the user can paste at once. */
export function useFirstField(isWanted = true) {
  const form = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => {
    if (isWanted) form.current?.querySelector<HTMLElement>('.field:first-child input:not([type=file])')?.focus();
  }, []);
  return form;
}

export const nameError = (name: string) => (name === '' || isName(name) ? undefined : t('deploy.nameError'));

/** Asks for the team only if the user has several. */
export function TeamField() {
  const teams = ownTeams();
  const [first = ''] = teams.length > 1 ? teams : [];
  const [team, setTeam] = useState(first);
  useLayoutEffect(() => {
    chosenTeam.value = team;
    return () => {
      chosenTeam.value = '';
    };
  }, [team]);
  const choices = teams.map((value) => ({ value, label: value }));
  return first === '' ? null : (
    <ChoiceField label={newText('team')} value={team} choices={choices} onChoice={setTeam} />
  );
}

interface StackNameProps {
  readonly name: string;
  readonly isNew: boolean;
  readonly onText: (name: string) => void;
}

/** Edits the name and the team of a new stack. */
export function StackNameField({ name, isNew, onText }: StackNameProps) {
  const isTaken = useStacks().value?.some((stack) => stack.name === name && isNameTaken(stack));
  return (
    <>
      <TextField label={t('form.name')} error={nameError(name)} isReadOnly={!isNew} value={name} onText={onText} />
      {isNew && isTaken && (
        <p class="note">
          {sourceText('nameTaken')} <a href={linkTo(['deploy-stack', name])}>{buildText('edit', { name })}</a>
        </p>
      )}
      {isNew && <BinNote name={name} />}
      {isNew && <TeamField />}
    </>
  );
}
