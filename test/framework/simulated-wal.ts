import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { frameOf } from '../../agent/data/backups/archive.ts';
import {
  dropSlotCommand,
  probeBaseCommand,
  readLogCommand,
  replayCommand,
} from '../../agent/data/backups/wal/scripts.ts';
import type { Engine, Exec } from '../../agent/foundation/docker/engine.ts';
import type { FakeEngine } from '../../agent/foundation/docker/engine-fake.ts';
import type { Clock } from '../../agent/foundation/lib/clock.ts';

/*
 * The write-ahead log of a simulated PostgreSQL server, whose data is the file `rows`. The file `wal` is one endless segment, with a
 * line for each change that a poll has found. `slot` exists while the server has the archive's slot.
 * A restored online backup has `backup_label` and a segment in `pg_wal`, from which the server recovers when it starts.
 * A test can put an obstacle for online backups in the file `obstacle`, and end the session of the next one with `end-base`.
 */
type Files = Map<string, string>;
type Commit = [atMs: number, keptLength: number, added: string];

const commitsIn = (wal: string): Commit[] => wal.split('\n').flatMap((line) => (line ? [JSON.parse(line)] : []));
const rowsAfter = (commits: readonly Commit[]) =>
  commits.reduce((rows, [, kept, added]) => rows.slice(0, kept) + decodeURI(added), '');
const linesOf = (commits: readonly Commit[]) => commits.map((commit) => `${JSON.stringify(commit)}\n`).join('');

/** Returns the function that answers the queries of one session. */
function serverOn(files: Files, clock: Clock, version: string) {
  let logged = '';
  let loggedLength = 0;
  let isInBase = false;
  return (sql: string): string | undefined => {
    const [rows = '', wal = '', nowMs] = [files.get('rows'), files.get('wal'), Math.floor(clock.nowMs())];
    if (sql.startsWith('\\set lsn')) return void files.set('slot', '');
    if (sql.includes(":'start'")) {
      isInBase = true;
      if (!files.has('PG_VERSION')) files.set('PG_VERSION', version);
      return '0/0';
    }
    if (sql.includes(":'label'")) return 'START WAL LOCATION: 0/0 (file 000000010000000000000000)\n';
    if (sql.includes('has_new_names')) return undefined;
    if (sql.includes('system_identifier')) return `1 ${2 ** 30} 1024 ${nowMs}`;
    const [, file, offset, size] = /pg_wal\/([\w.]+)', (\d+), (\d+)/.exec(sql) ?? [];
    const isGone = file?.endsWith('.history') || (!isInBase && Number(offset) < Number(files.get('wal-deleted') ?? 0));
    if (file) return isGone ? '' : wal.slice(Number(offset), Number(offset) + Number(size));
    assert(sql.includes('pg_current_wal'), `the simulated PostgreSQL does not know the query ${sql}`);
    // Another session may have logged a change.
    if (wal.length !== loggedLength) logged = rowsAfter(commitsIn(wal));
    const kept = rows.startsWith(logged) ? logged.length : 0;
    if (rows !== logged || wal === '') files.set('wal', wal + linesOf([[nowMs, kept, encodeURI(rows.slice(kept))]]));
    logged = rows;
    loggedLength = files.get('wal')?.length ?? 0;
    return `${nowMs} 00000001 ${files.get('wal')?.length} ${nowMs}`;
  };
}

/** The file of an online backup that has its log. */
export const BACKED_UP_LOG = 'pg_wal/000000010000000000000000';

/** Returns the rows that a server has after it has recovered from that file. */
export const rowsOfLog = (log: string): string => rowsAfter(commitsIn(log.replaceAll('\0', '')));

function recover(files: Files): void {
  if (!files.delete('backup_label')) return;
  const wal = (files.get(BACKED_UP_LOG) ?? assert.fail('the backup has no log')).replaceAll('\0', '');
  const rows = rowsOfLog(wal);
  if (rows !== '' || files.has('rows')) files.set('rows', rows);
  files.set('wal', wal);
  for (const name of [BACKED_UP_LOG, 'slot', 'wal-deleted']) files.delete(name);
}

/** Returns the exit code. It fails if the log has a hole, or is of another history than the base. */
function replayOn(files: Files, input: string): number {
  recover(files);
  const [day, time] = input.split(' ');
  const base = files.get('wal') ?? '';
  let wal = base;
  for (const { 0: header, 1: offset, 2: size, index } of input.matchAll(/[0-9A-F]{24} (\d+) (\d+)\n/g)) {
    const bytes = input.slice(index + header.length, index + header.length + Number(size));
    const known = wal.slice(Number(offset), Number(offset) + bytes.length);
    if (Number(offset) > wal.length || !bytes.startsWith(known)) return 1;
    wal += bytes.slice(known.length);
  }
  const later = commitsIn(wal.slice(base.length)).filter(([atMs]) => atMs <= Date.parse(`${day}T${time}:00`));
  if (later.length > 0) files.set('rows', rowsAfter([...commitsIn(base), ...later]));
  files.set('wal', base + linesOf(later));
  files.delete('slot');
  return 0;
}

function filesOf(engine: FakeEngine, engineId: string): Files {
  const { volumes = {} } = engine.containers.find((each) => each.engineId === engineId) ?? {};
  return engine.volumes.get(Object.values(volumes)[0] ?? '')?.files ?? new Map();
}

function walExec(engine: FakeEngine, clock: Clock, engineId: string, command: readonly string[]): Exec {
  const script = command[2];
  const container = () => engine.containers.find((each) => each.engineId === engineId);
  const files = filesOf(engine, engineId);
  // From version 18 on, the official image keeps its data at another path.
  const version = '/var/lib/postgresql' in (container()?.volumes ?? {}) ? '18' : '17';
  const [output, exit, answer] = [
    new PassThrough({ objectMode: true }),
    Promise.withResolvers<number>(),
    serverOn(files, clock, version),
  ];
  const end = (exitCode: number) => {
    exit.resolve(exitCode);
    output.end();
  };
  let input = '';
  return {
    id: 'wal',
    output,
    async write(bytes) {
      while (container()?.state === 'paused') await new Promise<void>((resolve) => clock.after(100, resolve));
      if (container()?.state !== 'running' || output.writableEnded) return end(137);
      input += Buffer.from(bytes);
      if (script !== readLogCommand[2]) return;
      if (input.includes('pg_backup_stop') && files.delete('end-base')) return end(2);
      for (const value of input.split(/^(?=COPY|\\set lsn)/m).flatMap((sql) => answer(sql) ?? []))
        output.write({
          stream: 'stdout',
          bytes: Buffer.concat([Buffer.alloc(21), frameOf(Buffer.from(value)), Buffer.alloc(2)]),
        });
      input = '';
    },
    endInput() {
      if (script === probeBaseCommand[2])
        output.write({
          stream: 'stdout',
          bytes: Buffer.from(`${command.at(-1)}\n${files.get('obstacle') ?? 'none'}\n`),
        });
      if (script === dropSlotCommand[2]) files.delete('slot');
      end(script === replayCommand[2] && !output.writableEnded ? replayOn(files, input) : 0);
    },
    resize: async () => {},
    exitCode: () => exit.promise,
    kill: async () => end(129),
  };
}

/** Lets an engine answer the scripts of the log archive, which every PostgreSQL database gets, even if a test replaces its `exec`. */
export function simulateWal(engine: FakeEngine, clock: Clock): void {
  const scripts = [readLogCommand, probeBaseCommand, dropSlotCommand, replayCommand].map((command) => command[2]);
  const wrap =
    (other: Engine['exec']): Engine['exec'] =>
    async (engineId, request, signal) => {
      const script = request.command[2] ?? '';
      return scripts.includes(script)
        ? walExec(engine, clock, engineId, request.command)
        : other(engineId, request, signal);
    };
  const start = engine.start.bind(engine);
  engine.start = (engineId, signal) => {
    recover(filesOf(engine, engineId));
    return start(engineId, signal);
  };
  let exec = wrap(engine.exec.bind(engine));
  const set = (other: Engine['exec']) => {
    exec = wrap(other);
  };
  Object.defineProperty(engine, 'exec', { get: () => exec, set, configurable: true });
}
