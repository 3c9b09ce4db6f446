import { TOTP } from 'otpauth';
import { vi } from 'vitest';
import { idOfHash } from '../../../../agent/foundation/access/core/token-actor.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';

/** Creates the admin `ann`, with an empty password hash. Returns the id of her session. */
export async function addAnn(mesh: MemoryMesh): Promise<string> {
  const { newSecret } = mesh.host(1).platform.users;
  const [link, secretHash] = [newSecret().secretHash, newSecret().secretHash];
  await mesh.run(1, { kind: 'invitation.create', role: 'admin', secretHash: link });
  await mesh.run(1, {
    kind: 'invitation.accept',
    invitation: idOfHash(link),
    user: 'ann',
    passwordHash: '',
    secretHash,
  });
  await mesh.advance(3_000);
  return idOfHash(secretHash);
}

/** Gives `ann` a second factor, and waits for the next code. */
export async function enrol(mesh: MemoryMesh, session: string) {
  const secret = 'GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ';
  const code = (offsetMs = 0) => new TOTP({ secret }).generate({ timestamp: mesh.clock.nowMs() + offsetMs });
  const { command, recoveryCodes } = await mesh
    .host(1)
    .platform.users.secondFactors.prepare('ann', session, secret, code());
  await mesh.run(1, command);
  await mesh.advance(30_000);
  return { secret, code, recoveryCodes };
}

/** Sends a code of `ann` through several hosts at once. Returns the sorted outcomes: `ok`, or the code of a message. */
export async function tryCode(mesh: MemoryMesh, hosts: readonly number[], code = ''): Promise<string[]> {
  const attempts = hosts.map((host) =>
    mesh
      .host(host)
      .platform.users.secondFactors.spend('ann', code)
      .then(
        () => 'ok',
        (error) => error.codedMessage.code,
      ),
  );
  await vi.dynamicImportSettled();
  return (await mesh.settle(Promise.all(attempts))).sort();
}
