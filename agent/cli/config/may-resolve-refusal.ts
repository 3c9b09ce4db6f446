import { exitCodes } from '../../../protocol/errors.ts';
import type { CliError } from '../cli-error.ts';
import { sourceKind } from './kinds/source.ts';
import { stackKind } from './kinds/stacks.ts';
import type { Entry } from './read-entry.ts';
import type { Step } from './step.ts';

/*
 * A dry run sees the mesh as it is before any step has run. So it refuses an app that mounts a volume which an earlier
 * step will create. The plan recognizes such a refusal because its text names what the step changes.
 *
 * This is a guess. If it is wrong, the API refuses the entry when its own step runs.
 */

/** Checks whether an earlier step may remove the reason why the dry run of an entry was refused. */
export function mayResolveRefusal(step: Step, entry: Entry, { message, lines, exitCode }: CliError): boolean {
  const { kind, names } = step;
  const text = [message, ...lines].join(' ').toLowerCase();
  const isNotFound = exitCode === exitCodes.notFound;
  const isInSameStack = entry.kind.path.startsWith('stacks/') && names[0] === entry.names[0];

  // Until a member has claimed a new stack, the API says that it does not exist.
  if (kind === stackKind) return isInSameStack && isNotFound && text.includes(`stack ${names[0]} `);
  if (kind === sourceKind) {
    // A source creates networks such as `shop--default`, which the apps of any stack can join.
    if (text.includes(`network "${names[0]}--`)) return true;
    // It also creates the apps and volumes that other entries of its stack describe.
    return isInSameStack && (text.includes('source') || isNotFound);
  }
  const isPartOfOtherStack = kind.path.startsWith('stacks/*/') && !isInSameStack;
  if (isPartOfOtherStack) return false;
  // A database creates the app of its name.
  if (kind.noun === 'database' && entry.kind.noun === 'app' && names[1] === entry.names[1]) return true;
  if (mentions(text, subjectOf(step, isInSameStack))) return true;

  // Messages about settings rarely name the item that they need, and at most its kind.
  const isSetting = entry.names.length === 0 && !kind.path.startsWith('teams/');
  return isSetting && (isNotFound || exitCode === exitCodes.conflict || mentions(text, kind.noun));
}

/** Returns the word by which a refusal would name what a step changes. If the step gives the stack to a team, that is the team. */
function subjectOf({ kind, names, after }: Step, isInSameStack: boolean): string {
  const name = names.at(-1);
  if (name === undefined) return kind.noun;
  return kind.scalar === 'team' && isInSameStack ? String(after.team) : name;
}

/** Checks for a whole name, so that `data` is not found in `old-data`. */
const mentions = (text: string, name: string): boolean =>
  new RegExp(`(?<![\\w.-])${RegExp.escape(name.toLowerCase())}(?![\\w-])`).test(text);
