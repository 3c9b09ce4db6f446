import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseBaseProbe } from '../../../agent/data/backups/wal/core/base-files.ts';
import { type LogPoint, lsnTextOf, segmentFileOf } from '../../../agent/data/backups/wal/core/positions.ts';
import { type BaseSource, onlineBase } from '../../../agent/data/backups/wal/online-base.ts';
import { probeBaseCommand, replayCommand } from '../../../agent/data/backups/wal/scripts.ts';
import { hasProgram, LocalServer } from './local-server.ts';

const SEGMENT_BYTES = 2 ** 20;

if (!hasProgram('initdb')) it.todo('backs up PostgreSQL online: it needs initdb');

describe.runIf(hasProgram('initdb'))("PostgreSQL's online backup", { timeout: 120_000 }, () => {
  let server: LocalServer;
  const login = { PGUSER: 'app', POSTGRES_USER: 'app', PGDATABASE: 'postgres' };
  const newServer = () =>
    new LocalServer('postgres', (folder) => ({ ...login, PGHOST: folder, PGDATA: `${folder}/volume/18/docker` }));
  const query = (sql: string, on = server) => on.runCommand(['psql', '-qAtX', '-v', 'ON_ERROR_STOP=1'], sql);
  /** A vacuum would write megabytes at any moment, and the checkpoint after it would delete the log that a test wants to read. */
  const START = `exec postgres -F -h '' -k "$PWD" -c autovacuum=off -c max_wal_size=2MB -c min_wal_size=2MB`;
  const probe = (path = `${server.folder}/volume`) =>
    parseBaseProbe(server.runCommand([...probeBaseCommand, path]), path);

  /** Calls `meanwhile` when the first files have been read. */
  async function backUp(atInstant: BaseSource['atInstant'], meanwhile = () => {}): Promise<Buffer> {
    using session = server.openLog();
    async function* archive(skipped: string) {
      const options = ['-c', '--format=posix', '--sort=name', '--anchored', `--exclude=${skipped}`, '.'];
      const tar = spawn('tar', options, { cwd: `${server.folder}/volume`, stdio: ['ignore', 'pipe', 'ignore'] });
      let leftBytes = 2 ** 23;
      for await (const chunk of tar.stdout) {
        if (leftBytes > 0 && chunk.length >= leftBytes) meanwhile();
        leftBytes -= chunk.length;
        yield chunk;
      }
    }
    return await buffer(onlineBase({ session, folder: '18/docker/', archive, atInstant }));
  }

  function unpack(tar: Buffer): LocalServer {
    const restored = newServer();
    writeFileSync(join(restored.folder, 'backup.tar'), tar);
    restored.run('mkdir volume; tar -xpf backup.tar --numeric-owner -C volume');
    return restored;
  }

  beforeAll(async () => {
    server = newServer();
    const files = 'mkdir -m 750 volume; echo kept >volume/notes';
    await server.start(`${files}; initdb -N -U app --wal-segsize=1; ${START}`, 'pg_isready');
    server.run('pgbench -iq -s 1; psql -c "CREATE TABLE events (name text)"');
  }, 120_000);
  afterAll(() => server.stop());

  it('has every commit before its position and none after, under load', async () => {
    expect(probe()).toEqual({ folder: '18/docker/' });
    const load = spawn('pgbench', ['-n', '-c2', '-R100', '-T100'], {
      env: { ...process.env, ...login, PGHOST: server.folder },
      stdio: 'ignore',
    });
    const ended = once(load, 'exit');
    const tar = await backUp(
      async (readPosition) => {
        query("INSERT INTO events VALUES ('before')");
        const position = await readPosition();
        query("INSERT INTO events VALUES ('after')");
        return position;
      },
      // Without a slot, these checkpoints would delete the first log of the base.
      () =>
        query(`CREATE TABLE during AS SELECT generate_series(1, 50000); INSERT INTO events VALUES ('during');
          SELECT pg_switch_wal(); CHECKPOINT; DELETE FROM during; SELECT pg_switch_wal(); CHECKPOINT`),
    ).finally(() => load.kill());
    await ended;
    await expect.poll(() => query('SELECT count(*) FROM pg_replication_slots')).toBe('0');

    const restored = unpack(tar);
    try {
      const [first] = readdirSync(`${restored.folder}/volume/18/docker/pg_wal`).sort();
      expect(restored.run('cat volume/18/docker/backup_label').toString()).toContain(`(file ${first})`);
      expect(statSync(`${restored.folder}/volume`)).toMatchObject({ uid: 65_534, mode: 0o40750 });
      expect(restored.run('cat volume/notes').toString()).toBe('kept\n');
      await restored.start(START, 'pg_isready');
      expect(query('TABLE events', restored)).toBe('during\nbefore');
      const isBalanced = 'SELECT sum(abalance) = (SELECT sum(delta) FROM pgbench_history) FROM pgbench_accounts';
      expect(query(isBalanced, restored)).toBe('t');

      // The server goes on writing in the short last segment, and recovers from it.
      query("INSERT INTO events VALUES ('restored')", restored);
      restored.run('kill -QUIT "$(head -n 1 "$PGDATA/postmaster.pid")"');
      await restored.halt();
      await restored.start(START, 'pg_isready');
      expect(query('TABLE events', restored)).toBe('during\nbefore\nrestored');
    } finally {
      await restored.stop();
    }
  });

  it.each([
    ['a time', 0, ['second']],
    ['the end of the log', 3_600, ['second', 'third']],
  ])('is a base for a replay to %s', async (_, laterSeconds, expected) => {
    query('TRUNCATE events');
    let position: LogPoint = { timeline: 1, lsn: 0 };
    const tar = await backUp(async (readPosition) => {
      query("INSERT INTO events VALUES ('first')");
      position = await readPosition();
      return position;
    });
    query("INSERT INTO events VALUES ('second')");
    const time = query(`SELECT now() + '${laterSeconds} s'`);
    query("INSERT INTO events VALUES ('third')");
    using session = server.openLog();
    const end = await session.flushed();
    const input: (string | Uint8Array)[] = [`${time} app\n`];
    for (let { lsn } = position; lsn < end.lsn;) {
      const file = segmentFileOf({ ...position, lsn }, SEGMENT_BYTES);
      const offset = lsn % SEGMENT_BYTES;
      const log = await session.read(file, offset, Math.min(end.lsn - lsn, SEGMENT_BYTES - offset));
      input.push(`${file} ${offset} ${log.length}\n`, log);
      lsn += log.length;
    }
    input.push(`end ${lsnTextOf(end.lsn)}\n`);

    const restored = unpack(tar);
    try {
      restored.addProgram('gosu', 'shift; exec setpriv --reuid 65534 --regid 65534 --clear-groups "$@"');
      const bin = dirname(realpathSync(server.runCommand(['sh', '-c', 'command -v initdb'])));
      const inContainer = `mount --bind . /tmp; cd /; PGDATA=/none PATH=/tmp/bin:${bin}:$PATH exec "$@"`;
      restored.runCommand(
        ['unshare', '--mount', 'sh', '-ec', inContainer, 'sh', ...replayCommand, '/tmp/volume'],
        Buffer.concat(input.map((part) => Buffer.from(part))),
      );
      await restored.start(START, 'pg_isready');
      expect(query('TABLE events', restored).split('\n')).toEqual(['first', ...expected]);
    } finally {
      await restored.stop();
    }
  });

  it('fails if its session ends, as in a restart', async () => {
    const endSession = () => query('SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots');
    await expect(backUp((readPosition) => readPosition(), endSession)).rejects.toThrow();
  });

  it('fails if its slot exceeds the limit', async () => {
    query("ALTER SYSTEM SET max_slot_wal_keep_size = '2MB'; SELECT pg_reload_conf()");
    const writing = backUp(async (readPosition) => {
      const position = await readPosition();
      query('CREATE TABLE large AS SELECT generate_series(1, 100000); CHECKPOINT');
      return position;
    });
    await expect(writing).rejects.toThrow();
  });

  it('says that data outside the volume rules it out', () => {
    expect(probe('/elsewhere')).toMatchObject({ reason: { code: 'wal.base-layout' } });
    server.run('install -d -o 65534 outside');
    query(`CREATE TABLESPACE outside LOCATION '${server.folder}/outside'`);
    expect(probe()).toMatchObject({ reason: { code: 'wal.base-layout' } });
  });
});
