// Has a simulated mesh of SHOAL_COLLECT_FROM store the kinds that no simulation stores, because their tests need a real program.

import { join } from 'node:path';
import ssh2 from 'ssh2';
import type { Command } from '../../protocol/schemas/commands.ts';

const { SHOAL_COLLECT_FROM: checkout = '' } = process.env;
const { MemoryMesh }: typeof import('../../test/framework/memory-mesh.ts') = await import(
  join(checkout, 'test/framework/memory-mesh.ts')
);
const { readPublicKey }: typeof import('../../agent/inspection/ssh/public-key.ts') = await import(
  join(checkout, 'agent/inspection/ssh/public-key.ts')
);

const mesh = await MemoryMesh.start({ hosts: 1 });
const { id: hostId, platform } = mesh.host(1);
const { secretHash } = platform.users.newSecret();
const commands: Command[] = [
  { kind: 'ssh-host-key.set', key: await platform.sshHostKey.generate(), isRotation: false },
  { kind: 'session.create-oidc', user: 'ann', oidc: { issuer: 'https://sso.test', subject: '1' }, secretHash },
  { kind: 'team.put', team: 'red' },
  { kind: 'grant.set', team: 'red', cluster: 'default', privileges: ['nfs'] },
  { kind: 'cluster.put', cluster: 'eu', selector: [] },
  { kind: 'owner.set', type: 'cluster', name: 'eu', team: 'red', from: null },
  { kind: 'cluster.request-host', cluster: 'eu', hostId },
];
for (const command of commands) await mesh.run(1, command);
const key = await readPublicKey(ssh2.utils.generateKeyPairSync('ed25519').public);
await mesh.run(1, { kind: 'ssh-key.add', ...key }, { actor: { id: 'ann', role: 'member' } });
mesh.stop();
