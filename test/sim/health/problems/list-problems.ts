import { createApi } from '../../../../agent/daemon/api.ts';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import type { HealthProblem } from '../../../../protocol/schemas/health/health-problem.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { inject } from '../../foundation/access/api-scenario.ts';

export const admin: Actor = { id: 'admin', role: 'admin' };

/** Lists the problems that an actor sees in the API of a member. */
export async function listFor(mesh: MemoryMesh, actor = admin, via = 1): Promise<HealthProblem[]> {
  const platform = { ...mesh.host(via).platform, authenticate: async () => actor, isRevoked: () => false };
  const api = await createApi({ platform, log: silentLog });
  const { text } = await inject(mesh, api, { url: '/v1/problems', headers: { authorization: 'Bearer token' } });
  await api.close();
  return JSON.parse(text).items;
}
