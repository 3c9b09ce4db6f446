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
import type { RestoreDeps } from '../deps.ts';
import { tableCommandOf } from './scripts.ts';

const ANSWER_BYTES = 64 * 1_024;
const PROBE_MS = 30_000;

const Kind = Type.Enum(['table', 'partition', 'missing', 'other']);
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
export function openTable(deps: RestoreDeps, record: DatabaseRecord, table: string, { actor, signal }: PlanContext) {
  const server = serverOf(deps, record, actor);
  const database = fullNameOf(record);
  if (server === undefined) throw new ShoalError('conflict', msg('databases.not-running', { database }));
  const stop = new AbortController();
  const run = (command: string[], input?: Bytes) =>
    deps.databaseTasks.exec(server, command, input, AbortSignal.any([signal, stop.signal]));
  return {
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
