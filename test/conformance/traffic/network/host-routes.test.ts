import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { encodeJoinToken } from '../../../../protocol/foundation/token.ts';
import type { MeshId } from '../../../../protocol/ids.ts';

const SHOAL = join(import.meta.dirname, '../../../../agent/cli/main.ts');
/** A VPN's route in a table of its own, a default route, and what an earlier mesh has left behind. */
const ROUTES = `ip link set lo up && ip route add 10.210.0.0/16 dev lo table 52 && ip route add default dev lo &&
  ip route add blackhole 10.32.0.0/12 && exec "$@"`;

/** Runs `shoal agent` in a new network namespace with these routes. */
function agent(args: readonly string[], env: Record<string, string> = {}, input = '') {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-routes-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const dataDir = join(folder, 'data');
  const command = [process.execPath, SHOAL, 'agent', ...args, '--data-dir', dataDir, '--advertise', '192.0.2.1'];
  const options = { env: { PATH: process.env.PATH, ...env }, input, encoding: 'utf8' } as const;
  const { status, stderr } = spawnSync('unshare', ['-rn', 'sh', '-c', ROUTES, 'sh', ...command], options);
  return { status, stderr, hasData: existsSync(dataDir) };
}

const refusal = {
  status: 4,
  stderr: expect.stringMatching(/10\.208\.0\.0\/12.*10\.210\.0\.0\/16 on lo/),
  hasData: false,
};

it('a host whose routes overlap the range cannot create a mesh, unless it chooses another range or turns the network off', () => {
  expect(agent(['init'])).toMatchObject(refusal);
  expect(agent(['init', '--network-range', '10.32.0.0/12'])).toMatchObject({ status: 0 });
  expect(agent(['init'], { SHOAL_NETWORK: 'off' })).toMatchObject({ status: 0 });
});

it('a host whose routes overlap the range is refused before it presents its token', () => {
  const token = encodeJoinToken({
    meshId: 'mesh' as MeshId,
    tokenId: `tk_${'0'.repeat(26)}`,
    secret: new Uint8Array(32),
    addresses: [`/ip4/127.0.0.1/tcp/7421/p2p/${'1'.repeat(40)}`],
    expiresAtMs: Date.parse('2100-01-01'),
    networkRange: '10.208.0.0/12',
  });
  expect(agent(['join', '--token-file', '-'], {}, token)).toMatchObject(refusal);
});
