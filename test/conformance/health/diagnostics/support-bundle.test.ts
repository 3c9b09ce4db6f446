import { execFileSync } from 'node:child_process';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { toArchiveFile } from '../../../../agent/foundation/lib/archive-file.ts';
import { clientBundle } from '../../../../agent/health/diagnostics/client-bundle.ts';
import { MiB, onMesh } from '../../../sim/framework/agent-scenario.ts';

const tar = (input: Buffer, ...args: string[]) => execFileSync('tar', ['-zf', '-', ...args], { input }).toString();
const options = { folder: 'b', isFatal: () => false, doctor: { checks: ['ok'] } };

it('has the logs of the hosts that respond, names the others, and masks secrets', () =>
  onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    const { platform } = mesh.host(1);
    await mesh.run(1, { kind: 'stack.put', stack: 'shop' });
    const encrypted = platform.secrets.encrypt('shop', 'db', Buffer.from('correct-horse'));
    await mesh.run(1, { kind: 'secret.set', stack: 'shop', secret: 'db', encrypted });
    const spec = {
      image: 'web',
      memoryBytes: 64 * MiB,
      env: { API_TOKEN: 'battery-staple', MODE: 'not-in-the-bundle' },
    };
    await mesh.run(1, { kind: 'app.deploy', stack: 'shop', app: 'web', cluster: 'default', spec });
    mesh.host(2).serviceLogs.set('shoal', 'refused correct-horse and battery-staple\n');
    mesh.host(1).serviceLogs.set('shoal-network', 'tunnel is up\n');
    mesh.kill(3);
    await mesh.until('h3 is dead', () => platform.host('h3')?.status === 'dead');

    const problems: string[] = [];
    const download = async () => Readable.from(toArchiveFile(platform.supportBundle(new AbortController().signal)));
    let archive: Buffer | undefined;
    const done = buffer(clientBundle({ ...options, download, problems })).then((bytes) => {
      archive = bytes;
    });
    // Compression runs outside the simulator's clock.
    while (archive === undefined) await Promise.race([done, mesh.advance(1).then(() => new Promise(setImmediate))]);

    expect(problems).toEqual([expect.stringMatching(/^The logs of h3 are missing/)]);
    expect(tar(archive, '-xO', 'b/hosts/h2/shoal.log')).toBe('refused [removed] and [removed]\n');
    expect(tar(archive, '-xO', 'b/hosts/h1/shoal-network.log')).toBe('tunnel is up\n');
    expect(JSON.parse(tar(archive, '-xO', 'b/hosts/h3/host.json'))).toMatchObject({ status: 'dead' });
    expect(tar(archive, '-xO', 'b/events.jsonl')).toContain('"app.deployed"');
    expect(tar(archive, '-xO')).not.toMatch(/correct-horse|battery-staple|not-in-the-bundle/);
  }));

it('still has the checks of doctor if no agent responds', async () => {
  const download = () => Promise.reject(new Error('connection refused'));
  const archive = await buffer(clientBundle({ ...options, download, problems: [] }));
  expect(JSON.parse(tar(archive, '-xO', 'b/doctor.json'))).toEqual({
    checks: ['ok'],
    problems: [expect.stringContaining('connection refused')],
  });
});
