import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SUPERVISOR_PY } from '../../../agent/data/databases/ha/core/programs/generated.ts';
import { waitFor } from '../../framework/wait.ts';
import { hasProgram, LocalServer } from './local-server.ts';

const CLONE_OPTIONS = /^CLONE_OPTIONS = (.*)/m.exec(SUPERVISOR_PY)?.[1]?.match(/[\w=-]+/g) ?? expect.unreachable();

if (!hasProgram('initdb')) it.todo('clones PostgreSQL: it needs initdb');

describe.runIf(hasProgram('initdb'))('a primary without a standby', () => {
  let primary: LocalServer;
  const query = (sql: string) => primary.run('psql -qAtX -v ON_ERROR_STOP=1 postgres', sql).toString().trim();

  beforeAll(async () => {
    primary = new LocalServer('postgres', (PGHOST) => ({ PGHOST, PGUSER: 'app' }));
    // This is what Patroni sets in its strict mode.
    const server = `postgres -D data -F -h '' -k "$PWD" -c 'synchronous_standby_names=*'`;
    await primary.start(`initdb -N -U app data; exec ${server}`, 'pg_isready');
  });
  afterAll(async () => {
    query("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'walsender'");
    await primary.stop();
  });

  it('does not let an unfinished clone confirm commits', async () => {
    const options = CLONE_OPTIONS.map((option) => `--${option}`).join(' ');
    primary.run(`pg_basebackup -D clone -X stream --max-rate=32k --status-interval=1 ${options} &>/dev/null &`);
    const streaming = "FROM pg_stat_replication WHERE state = 'streaming'";
    await waitFor('the clone streams', () => query(`SELECT 1 ${streaming}`) !== '', 30_000);
    const end = query('SET synchronous_commit = local; CREATE TABLE orders (); SELECT pg_switch_wal()');
    await waitFor('its report', () => query(`SELECT write_lsn >= '${end}' ${streaming}`) === 't', 30_000);
    expect(query(`SELECT flush_lsn ${streaming}`)).toBe('');
  });
});
