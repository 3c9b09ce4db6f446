import Type from 'typebox';
import { Check } from 'typebox/value';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { DatabaseRecord } from '../../../../../protocol/schemas/data/database.ts';
import { tryJson } from '../../../../foundation/lib/core/try-json.ts';
import type { Bytes } from '../../../../foundation/mesh/byte-streams.ts';
import type { PlanContext } from '../../../../workloads/apps/api.ts';
import { peek } from '../../../databases/byte-streams.ts';
import { fullNameOf } from '../../../databases/core/databases.ts';
import { serverOf } from '../../../databases/server-of.ts';
import { shortTableName } from '../core/tables.ts';
import type { RestoreDeps } from '../deps.ts';
import { tableCommandOf } from './scripts.ts';

export type TableDeps = Pick<RestoreDeps, 'hostsApi' | 'access' | 'records' | 'databaseTasks' | 'clock'>;

const ANSWER_BYTES = 64 * 1_024;
const PROBE_MS = 30_000;
/** A backup waits for the list. */
const LIST_MS = 5_000;

const Kind = Type.Enum(['table', 'partition', 'missing', 'other']);
const Listed = Type.Array(Type.Array(Type.String({ maxLength: 63 }), { minItems: 2, maxItems: 2 }));
const Loaded = Type.Object({
  count: Type.Integer(),
  lost: Type.Array(Type.String()),
  added: Type.Array(Type.String()),
});

async function answerOf<Schema extends Type.TSchema>(schema: Schema, output: Bytes): Promise<Type.Static<Schema>> {
  const { head } = await peek(output, ANSWER_BYTES);
  const answer: unknown = tryJson(head.toString());
  if (head.length < ANSWER_BYTES && Check(schema, answer)) return answer;
  throw new ShoalError('conflict', msg('tables.bad-answer'));
}

/** Runs the scripts for one table on a database's primary, until the result is disposed of. @throws ShoalError conflict */
export function openTable(
  deps: TableDeps,
  record: DatabaseRecord,
  table: string,
  { actor, signal }: Pick<PlanContext, 'actor' | 'signal'>,
) {
  const server = serverOf(deps, record, actor);
  const database = fullNameOf(record);
  if (server === undefined) throw new ShoalError('conflict', msg('databases.not-running', { database }));
  const stop = new AbortController();
  const run = (command: string[], input?: Bytes) =>
    deps.databaseTasks.exec(server, command, input, AbortSignal.any([signal, stop.signal]));
  return {
    /** Lists all tables of the database. It does not wait for an engine that hangs. */
    async list(): Promise<string[]> {
      const late = Promise.withResolvers<never>();
      const cancel = deps.clock.after(LIST_MS, () => late.reject(new ShoalError('timeout', msg('tables.bad-answer'))));
      const answer = answerOf(Listed, run(tableCommandOf('list', record, table)));
      const tables = await Promise.race([answer, late.promise]).finally(cancel);
      return tables.map(([schema = '', name = '']) => shortTableName(schema, name));
    },
    async probe() {
      const cancel = deps.clock.after(PROBE_MS, () => stop.abort(new ShoalError('timeout', msg('tables.bad-answer'))));
      const kind = await answerOf(Kind, run(tableCommandOf('probe', record, table))).finally(cancel);
      if (kind === 'other') throw new ShoalError('conflict', msg('tables.not-ordinary', { table }));
      return kind;
    },
    dump: (kept: string) => run(tableCommandOf('dump', record, table, kept)),
    load: (kept: string, dump: Bytes) => answerOf(Loaded, run(tableCommandOf('load', record, table, kept), dump)),
    [Symbol.dispose]: () => stop.abort(),
  };
}
