import type { Me } from '../../../protocol/schemas/foundation/credential.ts';
import { type ActionId, actionTexts, fillerWords } from '../../text/action-text.ts';
import { type Action, actions, type SubjectKind } from './actions.ts';

/*
 * Finds the actions that a query describes.
 *
 * - Each word of the query must start a word of the action's name or synonyms, or be part of the name of a subject: "rest shop".
 * - An action is offered only for the subjects on which the user may do it. This is not access control: the API checks every request.
 */

/** A stack, an app, a database or a host. */
export interface Subject {
  readonly name: string;
  /** Identifies it in a link. */
  readonly path: readonly string[];
  readonly kinds: readonly SubjectKind[];
  /** Absent if it belongs to the mesh admins. */
  readonly team: string | undefined;
}

export interface FoundAction {
  readonly id: ActionId;
  readonly action: Action;
  /** Whether the query has whole words of the action, and not only their beginnings. */
  readonly isExact: boolean;
  /** The subjects that are left to choose from. Absent if the action needs none. */
  readonly subjects?: readonly Subject[];
}

type User = Pick<Me, 'role' | 'teams' | 'actions'>;

const HAN = /\p{Script=Han}/u;
const hanFillers = new RegExp(fillerWords.filter((word) => HAN.test(word)).join('|'), 'g');

/** Splits a text at spaces, and between Chinese and other characters. Filler words are left out. */
function wordsOf(text: string): string[] {
  const words = text
    .toLowerCase()
    .replace(hanFillers, ' ')
    .match(/\p{Script=Han}+|[^\s\p{Script=Han}]+/gu);
  return (words ?? []).filter((word) => !fillerWords.includes(word));
}

const singular = (word: string): string => word.replace(/(?<=..)s$/, '');

type Match = 'whole' | 'start' | 'none';

/** Chinese has no spaces, so a word such as 恢复数据库 matches if each of its characters is in a pair that the terms have too. */
function matchHan(word: string, terms: readonly string[]): Match {
  const isKnown = (text: string) => terms.some((term) => term.includes(text));
  if (word.length === 1) return isKnown(word) ? 'start' : 'none';
  const pairs = [...word.slice(1)].map((_, index) => isKnown(word.slice(index, index + 2)));
  return [...word].every((_, index) => pairs[index] || pairs[index - 1]) ? 'whole' : 'none';
}

function match(word: string, terms: readonly string[]): Match {
  if (HAN.test(word)) return matchHan(word, terms);
  if (terms.some((term) => singular(term) === singular(word))) return 'whole';
  return terms.some((term) => term.startsWith(word)) ? 'start' : 'none';
}

/** `User.actions` has those of any of the user's teams, so the role in the subject's team decides. */
function mayActOn({ role, teams = [] }: User, { permission, isForAdmins }: Action, { team }: Subject): boolean {
  if (role === 'admin' || permission === 'read') return true;
  const roleInTeam = teams.find((each) => each.team === team)?.role;
  return roleInTeam === 'admin' || (roleInTeam === 'developer' && !isForAdmins);
}

function findAction(id: ActionId, words: readonly string[], user: User, all: readonly Subject[]): FoundAction[] {
  const action = actions[id];
  const terms = wordsOf(Object.values(actionTexts[id]).flat().join(' '));
  const matches = words.map((word) => match(word, terms));
  const others = words.filter((_, index) => matches[index] === 'none');
  if (others.length === words.length || !user.actions.includes(action.permission)) return [];
  const found = { id, action, isExact: !matches.includes('start') };
  const { subject: kind } = action;
  if (kind === undefined) return others.length === 0 ? [found] : [];
  const subjects = all.filter(
    (subject) =>
      subject.kinds.includes(kind) &&
      mayActOn(user, action, subject) &&
      others.every((word) => subject.name.toLowerCase().includes(word)),
  );
  // In "restore db", db is a synonym. It also names the subject if there is a stack db.
  const named = subjects.filter(({ name }) => words.length > 1 && words.includes(name.toLowerCase()));
  return subjects.length === 0 ? [] : [{ ...found, subjects: named.length > 0 ? named : subjects }];
}

/** Returns the matching actions. Those whose name has the words of the query come before those that need a synonym. */
export function findActions(query: string, user: User, subjects: readonly Subject[]): readonly FoundAction[] {
  const words = wordsOf(query);
  const wordsInName = ({ id }: FoundAction): number => {
    const terms = wordsOf(`${actionTexts[id].en[0]} ${actionTexts[id].zh[0]}`);
    return words.filter((word) => match(word, terms) !== 'none').length;
  };
  return (Object.keys(actions) as ActionId[])
    .flatMap((id) => findAction(id, words, user, subjects))
    .sort((a, b) => Number(b.isExact) - Number(a.isExact) || wordsInName(b) - wordsInName(a));
}
