import type { Command } from 'commander';
import { ResourceClient } from '../../../protocol/resources/client.ts';
import { allColumnsOf } from '../../../protocol/resources/columns.ts';
import type { AnyValues } from '../../../protocol/resources/fields.ts';
import { notationOf } from '../../../protocol/resources/notation.ts';
import type { ResourceId, ResourceKind } from '../../../protocol/resources/resource.ts';
import { type Action, hasDefaults, pathOf } from '../../../protocol/resources/resource.ts';
import { ask, canAsk } from '../ask.ts';
import { ApiError } from '../cli-error.ts';
import type { Handle } from '../command-module.ts';
import type { ConfirmFlags } from '../flags/confirm.ts';
import { confirm, withConfirmFlags } from '../flags/confirm.ts';
import type { Session } from '../session.ts';
import { printableLine } from '../view/format.ts';
import { addFieldFlags, readFieldFlags } from './field-flags.ts';
import { cellText, printTables } from './print-items.ts';

/** The errors that a user can answer by typing a secret. */
const MISSING_CODES = ['resources.field-required', 'resources.field-required-for', 'resources.field-again'];

type Flags = AnyValues & { readonly team?: string };

/** Returns a client for all resources. Its requests have no time limit, because a change may wait for another server. */
export async function resourcesOf(session: Session): Promise<ResourceClient> {
  const api = await session.api();
  return new ResourceClient((route, request) =>
    api.callUntyped(route, { ...request, isTransfer: request.body !== undefined }),
  );
}

const findItem = async (session: Session, kind: ResourceKind, id: ResourceId) =>
  (await (await resourcesOf(session)).list(kind)).find((item) => pathOf(item) === pathOf(id));

/** Returns the item that a command line names. */
export const idOf = ({ collection }: ResourceKind, { team }: Flags, [name]: readonly string[]): ResourceId =>
  collection === undefined ? {} : { name, team };

const subjectOf = ({ noun }: ResourceKind, id: ResourceId): string => `${noun} ${pathOf(id)}`.trim();

/** Returns the command line of a verb for an item. */
export const commandLineOf = (kind: ResourceKind, verb: string, { name, team }: ResourceId = {}): string =>
  kind.collection === undefined
    ? `shoal setting ${verb} ${kind.name}`
    : ['shoal', kind.collection.command, verb, name, ...(team === undefined ? [] : ['--team', team])].join(' ');

/** Saves a change. On a terminal, it asks for the secrets that the agent misses. */
async function save(session: Session, kind: ResourceKind, id: ResourceId, change: AnyValues) {
  const resources = await resourcesOf(session);
  try {
    return await resources.put(kind, id, change);
  } catch (error) {
    const errors = (error instanceof ApiError && error.problem.errors) || [];
    const missing = errors.flatMap(({ pointer, codedDetail }) => {
      const name = pointer.slice(1);
      const field = kind.fields[pointer.slice(1)];
      const isOneLine = field?.isSecret && !field.isMultiline && notationOf(name, field).type === 'text';
      return isOneLine && MISSING_CODES.includes(codedDetail?.code ?? '') ? { name, label: field.label } : [];
    });
    if (missing.length === 0 || missing.length < errors.length || !canAsk(session)) throw error;
    const typed: Record<string, string> = {};
    for (const { name, label } of missing) typed[name] = await ask(session, `${label}: `, { isHidden: true });
    return resources.put(kind, id, { ...change, ...typed });
  }
}

/** Gives a command the flags and the handler that create or change an item. */
export function addSet(command: Command, kind: ResourceKind, handle: Handle): void {
  const examples = kind.examples ? ['', 'Examples:', ...kind.examples.map((line) => `  ${line}`)] : [];
  command.addHelpText('after', ['', kind.purpose, 'Values that you omit stay as they are.', ...examples].join('\n'));
  addFieldFlags(command, kind.fields, true);
  handle<Flags & ConfirmFlags>(kind.lossOf ? withConfirmFlags(command) : command, async (session, flags, args) => {
    const id = idOf(kind, flags, args);
    const change = await readFieldFlags(session, kind.fields, flags, () => findItem(session, kind, id));
    const before = kind.lossOf && (await findItem(session, kind, id));
    const loss = before && kind.lossOf?.(before, change);
    if (loss !== undefined) await confirm(session, flags, id.name ?? kind.name, loss);
    const saved = await save(session, kind, id, change);
    const columns = allColumnsOf(kind);
    const changes = saved.changed.map((name) => {
      const column = columns[name];
      return column && `${column.label}: ${cellText(column, saved) || 'removed'}`;
    });
    session.done(`${subjectOf(kind, id)} ${outcomeOf(saved)}`, saved);
    for (const change of changes) session.info(`  ${printableLine(change ?? '')}`);
    if (!session.options.json && !session.options.quiet) printTables(session, kind, saved);
    const [next = kind.tables && 'show'] = Object.keys(kind.actions ?? {});
    if (next !== undefined) session.suggest(commandLineOf(kind, next, id));
  });
}

function outcomeOf({ isNew, changed }: Awaited<ReturnType<typeof save>>): string {
  if (isNew) return 'created';
  return changed.length > 0 ? 'updated' : 'unchanged';
}

/** Gives a command the flags and the handler of an action. */
export function addAction(command: Command, kind: ResourceKind, verb: string, action: Action, handle: Handle): void {
  const { help, done, fields = {} } = action;
  handle<Flags>(addFieldFlags(command.description(help.replace(/\.$/, '')), fields), async (session, flags, args) => {
    const id = idOf(kind, flags, args);
    await (await resourcesOf(session)).act(kind, verb, id, await readFieldFlags(session, fields, flags));
    session.done(`${subjectOf(kind, id)}: ${done}`);
  });
}

/** Deletes an item, after a confirmation. */
export async function removeItem(session: Session, kind: ResourceKind, id: ResourceId, flags: Flags & ConfirmFlags) {
  const options = await readFieldFlags(session, kind.collection?.deleteOptions ?? {}, flags);
  await confirm(session, flags, id.name ?? kind.name, `This removes the ${subjectOf(kind, id)}. ${kind.deletion}`);
  await (await resourcesOf(session)).delete(kind, id, options);
  const removed = kind.derived?.isDeleting ? 'is being removed' : 'removed';
  session.done(`${subjectOf(kind, id)} ${hasDefaults(kind) ? 'reset to its defaults' : removed}`);
}
