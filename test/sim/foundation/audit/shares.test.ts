import { expect, it, vi } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { callingTeam } from '../../../../agent/foundation/lib/calling-team.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { onMesh } from '../../framework/agent-scenario.ts';

const withTeams = (scenario: (mesh: MemoryMesh) => Promise<void>) =>
  onMesh({ hosts: 2 }, async (mesh) => {
    for (const team of ['red', 'blue']) await mesh.run(1, { kind: 'team.put', team });
    await mesh.run(1, { kind: 'audit.put', retentionDays: 3_650 });
    await mesh.advance(5_000);
    await scenario(mesh);
  });

/** Returns a chain of h1, from its copy on h2. */
async function copyOf(mesh: MemoryMesh, kind: string): Promise<string> {
  const folder = mesh.host(2).folder('audit');
  const files = (await folder.list()).filter(({ name }) => name.startsWith(`${mesh.host(1).id}.${kind}.`));
  return Buffer.concat(await Promise.all(files.map(({ name }) => folder.read(name, 0, 1e6)))).toString();
}

it.each([
  ['succeeded', 'accepted', 512, 1_100],
  ['denied', 'refused', 128, 1_000],
] as const)("keeps a flood of %s requests apart from other teams' entries", (result, kind, chainMiB, recorded) =>
  withTeams(async (mesh) => {
    const { audit } = mesh.host(1).platform;
    for (let index = 0; index < 1_100; index++)
      audit.record({ actor: `robot:red/r${index}`, action: 'deploy', result });
    audit.record({ actor: 'robot:blue/ci', action: 'deploy', result });
    await mesh.advance(1_000);
    const [shared, surplus] = [await copyOf(mesh, kind), await copyOf(mesh, 'surplus')];
    expect(shared).toContain('robot:blue/ci');
    expect(shared.length * 3_650).toBeLessThan((chainMiB * 2 ** 20) / 2);
    expect((shared + surplus).match(/robot:red/g)).toHaveLength(recorded);
    const found = await mesh.settle(audit.search({ limit: 5, actor: 'robot:red/r999' }, { id: 'root', role: 'admin' }));
    expect(found.items).toHaveLength(1);
    expect(await mesh.settle(audit.verify(undefined, new AbortController().signal))).toMatchObject({ isIntact: true });
  }),
);

it("counts the calls of an API request for the sender's team", () =>
  withTeams(async (mesh) => {
    const { platform } = mesh.host(1);
    const authenticate = async () => ({ id: 'ann', role: 'member', teams: [{ team: 'red', role: 'admin' }] }) as const;
    const teams: unknown[] = [];
    vi.spyOn(platform.audit, 'search').mockImplementation(async () => {
      teams.push(callingTeam());
      return { items: [], missing: [] };
    });
    await using api = await createApi({ platform: { ...platform, authenticate }, log: silentLog });
    await api.inject({ url: '/v1/audit', headers: { authorization: 'Bearer ann' } });
    expect(teams).toEqual(['red']);
  }));
