import type { Host } from '../../../protocol/schemas/foundation/host.ts';
import type { Stack } from '../../../protocol/schemas/stacks/stack.ts';
import type { Team } from '../../../protocol/schemas/tenancy/team-requests.ts';
import { me } from '../../store/permissions.ts';
import { route } from '../../store/router.ts';
import { actionTexts } from '../../text/action-text.ts';
import { language, t } from '../../text/text.ts';
import type { SubjectKind } from './actions.ts';
import { type FoundAction, findActions, type Subject } from './find-actions.ts';
import type { ActionResult, Target } from './find-targets.ts';

/** The lists in which actions find their subjects. */
export interface Lists {
  readonly stacks: readonly Stack[];
  readonly databases: readonly { readonly stack: string; readonly name: string }[];
  readonly hosts: readonly Host[];
  readonly teams: readonly Team[];
}

const kindsOfMode: Readonly<Record<Stack['apps'][number]['mode'], readonly SubjectKind[]>> = {
  replicated: ['app', 'service'],
  global: ['app', 'service'],
  job: ['app', 'job'],
  cron: ['app', 'job', 'cronJob'],
};

/** A preview takes its settings from its parent. */
function kindsOfStack({ preview, git }: Stack): readonly SubjectKind[] {
  if (preview) return ['stack'];
  return git ? ['stack', 'ownStack', 'gitStack'] : ['stack', 'ownStack'];
}

function subjectsOf({ stacks, databases, hosts, teams }: Lists): readonly Subject[] {
  const owners = new Map(
    teams.flatMap((team) => team.owned.filter(({ kind }) => kind === 'stack').map(({ name }) => [name, team.name])),
  );
  const databaseNames = new Set(databases.map(({ stack, name }) => `${stack}/${name}`));
  const inStacks = stacks.flatMap((stack): Subject[] => {
    const team = owners.get(stack.name);
    const apps = stack.apps.map((app): Subject => {
      const name = `${stack.name}/${app.name}`;
      const kinds = databaseNames.has(name) ? (['database'] as const) : kindsOfMode[app.mode];
      return { name, path: [stack.name, app.name], kinds, team };
    });
    return [{ name: stack.name, path: [stack.name], kinds: kindsOfStack(stack), team }, ...apps];
  });
  const ofHosts = hosts.map(
    ({ id, name, worker }): Subject => ({ name, path: [id], kinds: ['host'], team: worker?.team }),
  );
  return [...inStacks, ...ofHosts];
}

/** Counts the parts of a subject's path that the open page has too. On the page of shop/web, that app comes first, and then the rest of shop. */
function closenessOf({ path: [first, second] }: Subject): number {
  const [, open, openPart] = route.value.parts;
  return first === open ? 1 + Number(second === openPart) : 0;
}

function resultOf({ id, action: { link, control }, isExact, subjects }: FoundAction): ActionResult {
  const [name] = actionTexts[id][language.value];
  const kind = t('search.action');
  const placeOf = (path: readonly string[]) => ({ href: link(path), control: control && t(control) });
  if (subjects === undefined) return { name, kind, isExact, ...placeOf([]) };
  const choices = subjects
    .toSorted((a, b) => closenessOf(b) - closenessOf(a))
    .map((subject): Target => ({ name: subject.name, kind: subject.team ?? '', ...placeOf(subject.path) }));
  const [only] = choices;
  if (only !== undefined && choices.length === 1) return { ...only, name: `${name}: ${only.name}`, kind, isExact };
  return { name, kind, isExact, choices };
}

/** Returns the actions that match a query, as results of the search. The search loads this file when it opens. */
export const actionResults = (query: string, lists: Lists): readonly ActionResult[] =>
  me.value === undefined ? [] : findActions(query, me.value, subjectsOf(lists)).map(resultOf);
