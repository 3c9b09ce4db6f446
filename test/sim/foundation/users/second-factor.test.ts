import { expect, it } from 'vitest';
import { secondFactorRecords } from '../../../../agent/foundation/access/records.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { onMesh } from '../../framework/agent-scenario.ts';
import { addAnn, enrol, tryCode } from './enrol.ts';

const [USED, WRONG, LOCKED] = ['users.code-used', 'users.wrong-code', 'users.codes-locked'];
const options = { hosts: 3, latencyMs: 5 };
const ann = (mesh: MemoryMesh) => mesh.host(1).platform.users.secondFactors.ownerOf('ann');

/** Sends the command of a sign-in without a code. */
async function passwordAlone(mesh: MemoryMesh, host: number): Promise<string> {
  const { token, secretHash } = mesh.host(host).platform.users.newSecret();
  await mesh.run(host, { kind: 'session.create', ...ann(mesh), passwordHash: '', secretHash });
  return token;
}

async function whilePartitioned<T>(mesh: MemoryMesh, play: () => Promise<T>): Promise<T> {
  mesh.partition([1, 2], [3]);
  await mesh.advance(40_000);
  const result = await play();
  mesh.heal();
  await mesh.advance(60_000);
  return result;
}

it('a code or a recovery code works once, also on several hosts at once and after the steward dies', () =>
  onMesh(options, async (mesh) => {
    const { code, recoveryCodes } = await enrol(mesh, await addAnn(mesh));
    expect(await tryCode(mesh, [2], code(-30_000))).toEqual([USED]);
    expect(await tryCode(mesh, [2], code(60_000))).toEqual([WRONG]);
    const codes = [code(30_000), recoveryCodes[0]];
    for (const each of codes) expect(await tryCode(mesh, [1, 2, 3], each)).toEqual(['ok', USED, USED]);
    mesh.kill(mesh.stewardOf('credentials/all'));
    await mesh.advance(15_000);
    const survivors = mesh.running.map(({ number }) => number);
    for (const each of codes) expect(await tryCode(mesh, survivors, each)).toEqual([USED, USED]);
  }));

it('guesses through different hosts add up, the wait doubles, and a recovery code ends it', () =>
  onMesh(options, async (mesh) => {
    const { code, recoveryCodes } = await enrol(mesh, await addAnn(mesh));
    expect(await tryCode(mesh, [1, 2, 3, 1, 2, 3, 1], '000000')).toEqual([LOCKED, LOCKED, ...Array(5).fill(WRONG)]);
    expect(await tryCode(mesh, [2], code())).toEqual([LOCKED]);
    await mesh.advance(61_000);
    expect(await tryCode(mesh, [1, 2, 3], '000000')).toEqual([LOCKED, LOCKED, WRONG]);
    await mesh.advance(61_000);
    expect(await tryCode(mesh, [3], code())).toEqual([LOCKED]);
    for (const each of [recoveryCodes[0]?.toUpperCase(), code()])
      expect(await tryCode(mesh, [3], each)).toEqual(['ok']);
  }));

it('a healed partition leaves no session without the factor, no used recovery code, and no factor that was reset', () =>
  onMesh(options, async (mesh) => {
    const session = await addAnn(mesh);
    const { token, code, recoveryCodes } = await whilePartitioned(mesh, async () => ({
      ...(await enrol(mesh, session)),
      token: await passwordAlone(mesh, 3),
    }));
    const { platform } = mesh.host(3);
    expect(await mesh.settle(platform.authenticate(token))).toBeUndefined();
    await whilePartitioned(mesh, async () => {
      for (const host of [1, 3]) await tryCode(mesh, [host], recoveryCodes[host]);
    });
    expect(platform.users.secondFactors.status('ann').recoveryCodesLeft).toBe(8);
    await whilePartitioned(mesh, async () => {
      await mesh.run(1, { kind: 'second-factor.reset', ...ann(mesh) });
      expect(await tryCode(mesh, [3], code())).toEqual(['ok']);
    });
    expect(platform.users.secondFactors.status('ann').isEnabled).toBe(false);
  }));

it('refuses a password alone once the user has a factor', () =>
  onMesh(options, async (mesh) => {
    const session = await addAnn(mesh);
    await passwordAlone(mesh, 2);
    await enrol(mesh, session);
    await expect(passwordAlone(mesh, 3)).rejects.toMatchObject({ code: 'code-required' });
  }));

it('stores the secret encrypted, and moves it to a new mesh key', () =>
  onMesh(options, async (mesh) => {
    const { secret, code, recoveryCodes } = await enrol(mesh, await addAnn(mesh));
    const stored = () => JSON.stringify(mesh.host(2).services.catalog.list(secondFactorRecords.prefix())[0]?.value);
    const before = stored();
    for (const plain of [secret, ...recoveryCodes]) expect(before).not.toContain(plain);
    await mesh.run(1, { kind: 'key.rotate' });
    await mesh.until('the secret has the new key', () => stored() !== before);
    expect(await tryCode(mesh, [2], code())).toEqual(['ok']);
  }));
