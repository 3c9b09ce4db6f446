import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SUPERVISOR_PY } from '../../../agent/data/databases/ha/core/programs/generated.ts';
import { hasPatroni, LocalServer } from './local-server.ts';

/** The text of start-patroni.py, as the supervisor runs it. */
const PATCHED: string = JSON.parse(/^PATRONI = (.*)/m.exec(SUPERVISOR_PY)?.[1] ?? '');
const UNPATCHED = 'from patroni import __main__; __main__.main()';
const HOST = `127.43.${process.pid % 250}.1`;

const hasPatroni3 = hasPatroni(/^patroni 3\./);
if (!hasPatroni3) it.todo('checks the patch of Patroni 3: it needs that version, as in Debian 12, and etcd');

describe.runIf(hasPatroni3)('a primary of Patroni 3 whose lease has expired', () => {
  let etcd: LocalServer;
  const wake = (program: string, successor: string) => {
    const script = join(import.meta.dirname, 'lose-leader-lease.py');
    return JSON.parse(etcd.runCommand(['/usr/bin/python3', script, `${HOST}:2379`, successor, program]));
  };

  beforeAll(async () => {
    etcd = new LocalServer('postgres', () => ({ no_proxy: '*', ETCD_UNSUPPORTED_ARCH: 'arm64' }));
    const url = `http://${HOST}:2379`;
    await etcd.start(
      `exec /usr/bin/etcd --listen-client-urls ${url} --advertise-client-urls ${url} --listen-peer-urls http://${HOST}:2380`,
      `curl -f ${url}/health`,
    );
  });
  afterAll(() => etcd.stop());

  it('still needs the patch, because it takes the lock from the new primary', () => {
    expect(wake(UNPATCHED, 'new')).toEqual({ isPrimary: true, leader: 'old' });
  });

  it('leaves the lock to the new primary with the patch', () => {
    expect(wake(PATCHED, 'new')).toEqual({ isPrimary: false, leader: 'new' });
  });

  it('does not take a free lock without an election with the patch', () => {
    expect(wake(PATCHED, '')).toEqual({ isPrimary: false, leader: '' });
  });
});
