import { hashOf } from '../../agent/foundation/access/api-token.ts';
import type { MemoryMesh } from './memory-mesh.ts';

/** Returns a robot's token, and the command that creates it. The token follows from the arguments, so that a seed repeats its run. */
export function meshRobot(name: string, meshRole: 'admin' | 'guest') {
  const token = `shoal_${hashOf(`${name} ${meshRole}`).toString('base64url')}`;
  const secretHash = hashOf(token).toString('hex');
  return { token, command: { kind: 'robot.create', name, meshRole, secretHash } as const };
}

/** Creates a robot with a mesh role, and returns its token. */
export async function createMeshRobot(
  mesh: Pick<MemoryMesh, 'run'>,
  name: string,
  meshRole: 'admin' | 'guest',
): Promise<string> {
  const { token, command } = meshRobot(name, meshRole);
  await mesh.run(1, command);
  return token;
}
