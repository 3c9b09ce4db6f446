import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import type { Bytes } from '../../../foundation/mesh/byte-streams.ts';
import type { Op } from '../../../foundation/operations/op.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import type { Replacement } from '../../../storage/volumes/core/database-owners.ts';
import { drain } from '../byte-streams.ts';
import type { ContainerTasks, Server } from '../container-tasks.ts';
import { taskCommandOf } from '../scripts.ts';
import { type Loaded, notesOf, placeDatabases } from './core/report.ts';

const CHOICE_WAIT_MS = 3_600_000;

interface Upload {
  readonly server: Server;
  readonly database: Pick<DatabaseRecord, 'user' | 'databaseName' | 'version'>;
  readonly chosenName: string | undefined;
  readonly file: Bytes;
}

/** Loads a user's dump into a new server, and moves a single database to where the links point. Its `notes` say what was changed. */
export async function loadUpload(
  tasks: ContainerTasks,
  { server, database, chosenName, file }: Upload,
  signal: AbortSignal,
) {
  const { user, databaseName, version } = database;
  const target = { user, databaseName, version, mode: chosenName === undefined ? 'import' : 'keep-names' } as const;
  const lines = await tasks.load(server, target, file, signal).catch((error: unknown) => {
    if (!(error instanceof ShoalError) || error.code !== 'container-exited') throw error;
    throw new ShoalError(error.code, msg('common.lines', { lines: [error.codedMessage, msg('databases.fix-dump')] }));
  });
  const loaded = placeDatabases(lines, databaseName, chosenName);
  const { source: from, target: to, names } = loaded;
  if (to === undefined && names.length === 0) throw new ShoalError('invalid-request', msg('databases.nothing-to-link'));
  const notes = notesOf(lines);
  if (from !== undefined && to !== undefined && from !== to) {
    if (server.engine !== 'mongodb')
      await drain(tasks.exec(server, taskCommandOf(server.engine, 'rename', user, to, from), undefined, signal));
    notes.unshift(msg('databases.renamed', { from, to }));
  } else if (chosenName === undefined && to !== undefined && to !== databaseName)
    notes.unshift(msg('databases.not-renamed', { name: to }));
  return { loaded, notes };
}

/** Returns the database that the links use after an import. If that is open, it waits for a user's choice. */
export async function linkedNameOf(op: Op<Replacement>, { target, names }: Loaded): Promise<string> {
  if (target !== undefined) return target;
  const chosen = () => names.find((name) => name === op.input.chosenName);
  const wait = (step: StepScope) =>
    step.wait(msg('databases.waiting-for-choice', { names }), chosen, { timeoutMs: CHOICE_WAIT_MS });
  return op.step('choose-database', wait, { facts: { databaseChoices: [...names] } });
}
