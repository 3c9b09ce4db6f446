import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SUPERVISOR_PY } from '../../../agent/data/databases/ha/core/programs/generated.ts';
import { x509Signer } from '../../../agent/traffic/certificates/x509-signer.ts';
import { waitFor } from '../../framework/wait.ts';
import { hasPatroni, hasProgram, LocalServer } from './local-server.ts';

// Runs the first replica with the real etcd, Patroni and PostgreSQL. Standbys and failovers are in test/cluster/data/postgres-ha.test.ts.

/** Imitates a container. The supervisor uses fixed ports and paths, and kills each process that is named postgres. */
const NAMESPACES = ['--mount', '--net', '--uts', '--pid', '--fork', '--mount-proc', '--kill-child'];
const SET_UP = `ip link set lo up; hostname 0.db; echo 127.0.0.1 localhost 0.db >hosts; mount --bind hosts /etc/hosts
mount -t tmpfs - /run; mount -t tmpfs - /var/lib; install -d -o postgres /run/postgresql; echo ready; exec sleep infinity`;

const canRun = hasPatroni() && hasProgram('initdb');
if (!canRun) it.todo('runs the supervisor of a replica: it needs Patroni, etcd and initdb');

describe.runIf(canRun)('the supervisor of a replica', () => {
  let replica: LocalServer;
  let container: ReturnType<typeof spawn>;
  const run = (script: string) => {
    const enter = [
      `--target=${container.pid}`,
      '--mount',
      '--net',
      '--uts',
      `--pid=/proc/${container.pid}/ns/pid_for_children`,
    ];
    return replica.runCommand(['nsenter', ...enter, 'sh', '-ec', `cd ${replica.folder}; ${script}`]);
  };
  const supervisor = (args: string) => run(`/usr/bin/python3 supervisor.py ${args}`);

  beforeAll(async () => {
    const validity = { notBeforeMs: 0, notAfterMs: Date.now() + 86_400_000 };
    const { certPem, keyPem } = await x509Signer.createAuthority('db', validity, ['127.0.0.1', '0.db']);
    const identity = { HA_KEY: certPem + keyPem, SHOAL_REPLICA: '0', SHOAL_APP: 'db' };
    replica = new LocalServer('postgres', (folder) => ({ ...identity, PGDATA: `${folder}/data`, no_proxy: '*' }));
    writeFileSync(join(replica.folder, 'supervisor.py'), SUPERVISOR_PY);
    const child = spawn('unshare', [...NAMESPACES, 'sh', '-ec', SET_UP], { cwd: replica.folder });
    container = child;
    await once(child.stdout, 'data');
  });
  afterAll(async () => {
    container.kill('SIGKILL');
    await once(container, 'close');
    await replica.stop();
  });

  it('reports an empty volume', () => {
    expect(supervisor('position')).toBe('empty');
  });

  it('refuses a setting that can lose commits', () => {
    expect(() => supervisor('run postgres -c fsync=off')).toThrow('With fsync=off, a failover can lose commits');
  });

  it('makes a single server the primary, which acknowledges no commit without a standby, and can pin it', async () => {
    run('setpriv --reuid postgres --regid postgres --clear-groups initdb -N -U app');
    supervisor('run postgres -c max_connections=42 >log 2>&1 &');
    const query = (sql: string) => run(`psql -qAtX -h /run/postgresql -U app -c '${sql}' postgres`);
    const isPrimary = () => run('cat /run/shoal-ha/ready') === '' && query('SELECT pg_is_in_recovery()') === 'f';
    await waitFor('the primary', isPrimary).catch((cause: unknown) => {
      throw new Error(readFileSync(join(replica.folder, 'log'), 'utf8'), { cause });
    });
    expect(query('SHOW max_connections')).toBe('42');
    expect(run('cat /proc/[0-9]*/cmdline 2>&1 || true')).toContain('put_unless_deposed');
    expect(supervisor('position')).toMatch(/^[12] \d+$/);

    await expect.poll(() => query('SHOW synchronous_standby_names')).toBe('*');
    run("psql -X -h /run/postgresql -U app -c 'CREATE TABLE orders ()' postgres >commit.log 2>&1 &");
    await expect.poll(() => query('SELECT wait_event FROM pg_stat_activity')).toContain('SyncRep');

    supervisor('pin');
    await expect.poll(() => JSON.parse(run('curl -s localhost:8008/config'))).toMatchObject({ pause: true });
  });
});
