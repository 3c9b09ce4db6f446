import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { type DatabaseEngine, DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import type { Bytes } from '../../../foundation/mesh/byte-streams.ts';
import { peek } from '../byte-streams.ts';
import { taskCommandOf, unpackCommandOf } from '../scripts.ts';
import { databasesInArchive, endingOf, packerOf } from './core/formats.ts';
import { MariadbDialect } from './core/mariadb-dialect.ts';
import { PostgresDialect } from './core/postgres-dialect.ts';
import type { Report } from './core/report.ts';
import { type Dialect, SqlFilter } from './core/sql-filter.ts';

const EDGE_BYTES = 1_024;
const ARCHIVE_HEADER_BYTES = 4 * 1_024 * 1_024;
const PACKING_DEPTH_MAX = 4;
const REPORT_LINES_MAX = 1_000;
const COMMAND_NOT_FOUND = 127;

/** The server that a dump is loaded into. */
export const LoadTarget = Type.Object({
  ...Type.Pick(DatabaseRecord, ['user', 'databaseName', 'version']).properties,
  /** `copy` loads Shoal's own dump unchanged. With `keep-names`, a single database keeps its name too. */
  mode: Type.Enum(['copy', 'import', 'keep-names']),
});
export type LoadTarget = Type.Static<typeof LoadTarget>;

/** Runs a command in the server's container, and yields its output. */
type Exec = (command: readonly string[], input: Bytes) => Bytes;

/** Loads a dump of any supported format into a new server, and yields the lines of its report. */
export async function* loadDump(exec: Exec, engine: DatabaseEngine, target: LoadTarget, file: Bytes): Bytes {
  const { user, databaseName, mode } = target;
  const { start, dump } = await unpack(exec, file);
  if (mode === 'copy') return yield* exec(taskCommandOf(engine, 'load', user, databaseName), dump);
  const command = taskCommandOf(engine, 'import', user, databaseName);
  const lines = new Set<string>();
  const report: Report = (kind, name) => {
    if (lines.size < REPORT_LINES_MAX) lines.add(Buffer.from(`${kind} ${name.slice(0, 128)}\n`, 'latin1').toString());
  };
  if (engine === 'postgres') yield* exec(command, filtered(dump, new PostgresDialect(target, report)));
  else if (engine === 'mariadb') {
    const [, name] = /^-- Host: .* Database: ([\w-]+)/m.exec(start) ?? [];
    const oldName = name === databaseName ? undefined : name;
    yield* exec(command, filtered(dump, new MariadbDialect({ ...target, oldName }, report)));
  } else if (engine === 'mongodb') {
    // MongoDB cannot rename a database after the load.
    const { head, all } = await peek(dump, ARCHIVE_HEADER_BYTES);
    const { names, isComplete } = databasesInArchive(head);
    const isRenamed = mode === 'import' && isComplete && names.length === 1;
    yield* exec([...command, ...(isRenamed ? [`--nsFrom=${names[0]}.*`, `--nsTo=${databaseName}.*`] : [])], all);
    for (const name of names) lines.add(`filled ${name}\n${isRenamed ? '' : `pinned ${name}\n`}`);
  } else yield* exec(command, dump);
  for (const line of lines) yield Buffer.from(line);
}

/** Unpacks a file with the programs of the server's image, until it has the format that the engine's client reads. */
async function unpack(exec: Exec, file: Bytes, depth = 0): Promise<{ readonly start: string; readonly dump: Bytes }> {
  const { head, all } = await peek(file, EDGE_BYTES);
  if (head.length === 0) throw new ShoalError('invalid-request', msg('databases.empty-dump'));
  const start = head.toString('latin1', 0, EDGE_BYTES);
  const program = packerOf(start);
  if (program === undefined) return { start, dump: endingWith(all, endingOf(start) ?? '') };
  const options: Readonly<Record<string, string>> = { unzip: '-p', tar: '-xOf', pg_restore: '-f -' };
  const pipe = `${program} ${options[program] ?? '-dc'} FILE`;
  const refusal = new ShoalError('invalid-request', msg('databases.cannot-unpack', { pipe }));
  // A zip file has its index at the end.
  if (program === 'unzip' || depth >= PACKING_DEPTH_MAX) throw refusal;
  return unpack(exec, exec(unpackCommandOf(program), all), depth + 1).catch((error: unknown) => {
    if (!(error instanceof ShoalError)) throw error;
    const { exitCode, output } = error.codedMessage.params;
    if (String(output).includes('unsupported version'))
      throw new ShoalError('invalid-request', msg('databases.newer-archive', { pipe: 'pg_restore -f - FILE' }));
    throw exitCode === COMMAND_NOT_FOUND ? refusal : error;
  });
}

async function* filtered(dump: Bytes, dialect: Dialect): Bytes {
  const filter = new SqlFilter(dialect);
  for await (const chunk of dump) yield Buffer.from(filter.push(Buffer.from(chunk).toString('latin1')), 'latin1');
  yield Buffer.from(filter.push('', true), 'latin1');
}

async function* endingWith(bytes: Bytes, ending: string): Bytes {
  let tail = Buffer.alloc(0);
  for await (const chunk of bytes) {
    tail = Buffer.concat([tail, chunk.subarray(-EDGE_BYTES)]).subarray(-EDGE_BYTES);
    yield chunk;
  }
  if (!tail.includes(ending)) throw new ShoalError('invalid-request', msg('databases.incomplete-dump', { ending }));
}
