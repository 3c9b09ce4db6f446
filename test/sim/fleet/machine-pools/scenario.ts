import { hash } from 'node:crypto';
import { afterAll, expect } from 'vitest';
import { poolsIn } from '../../../../agent/fleet/machine-pools/core/pools.ts';
import type { FakeMachine } from '../../../../agent/fleet/machine-pools/pool-driver-fake.ts';
import { STEWARD_KEY } from '../../../../agent/fleet/machine-pools/records.ts';
import { memberRecords, tokenRecords } from '../../../../agent/foundation/hosts/records.ts';
import type { TypeOf } from '../../../../protocol/resources/resource.ts';
import { machinePools } from '../../../../protocol/schemas/fleet/machine-pool.ts';
import { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { putCommand } from '../../../framework/put-command.ts';

export const MiB = 1024 ** 2;
export const MINUTE_MS = 60_000;
const meshes: MemoryMesh[] = [];
afterAll(() => meshes.forEach((mesh) => void mesh.stop()));

/** Starts three members, and workers that are off and unknown to the mesh until the provider boots them. */
export async function startCloud(machineCount: number) {
  const spare = Array.from({ length: machineCount }, (_, index) => 4 + index);
  const mesh = await MemoryMesh.start({ hosts: 3 + machineCount, workers: [...spare], apiAddress: '10.0.0.1:7443' });
  meshes.push(mesh);
  mesh.checksInvariants = false;
  const cloud = mesh.poolDriver;
  const steward = mesh.stewardOf(STEWARD_KEY);
  const self = steward === 1 ? 2 : 1;
  const { platform, services } = mesh.host(self);
  for (const number of spare) mesh.kill(number);
  const unjoined = spare.map((number) => ({ key: memberRecords.key(mesh.host(number).id), value: undefined }));
  await mesh.settle(services.catalog.commit(services.catalog.draft(unjoined)));
  for (const { installation } of mesh.hosts) {
    installation.release = { version: 'test', id: 'test', platform: 'linux-x64', features: [] };
    Object.assign(installation, { archive: async () => ({ sha256: '0'.repeat(64), sizeBytes: 1 }) });
  }
  const numbers = new Map<string, number>();
  const pool = () =>
    platform.withPoolStatus(
      poolsIn(platform.resources.view).map(({ encrypted: _, ...each }) => ({ ...each, secrets: [] })),
    )[0];
  const admit = ({ userData, name }: FakeMachine, number: number) => {
    const secretHash = hash('sha256', Buffer.from(/echo ([\w-]+)\|/.exec(userData)?.[1] ?? '', 'base64url'));
    const tokenId = services.catalog.list(tokenRecords.prefix()).find(({ value }) => value.secretHash === secretHash)
      ?.value.id;
    const join = {
      tokenId: tokenId ?? '',
      secretHash,
      hostId: mesh.host(number).id,
      name,
      addresses: [`/memory/h${number}`],
    };
    const context = { actor: { id: 'join', role: 'admin' }, signal: new AbortController().signal } as const;
    return mesh.settle(services.commands.run({ kind: 'member.admit', ...join }, context));
  };
  return {
    mesh,
    cloud,
    steward,
    self,
    platform,
    pool,
    admit,
    numbers,
    phases: () =>
      pool()
        ?.machines.map(({ phase }) => phase)
        .sort()
        .join(' '),
    problems: () =>
      pool()
        ?.problems.map(({ detail }) => detail)
        .join('\n') ?? '',
    put(change: Partial<TypeOf<typeof machinePools, 'values'>>) {
      const base = { driver: 'aws', settings: {}, memoryCapacityBytes: 1280 * MiB, cpuMilli: 8_000, idleMs: 30_000 };
      const values = { ...base, arch: 'amd64', joinTimeoutMs: 10 * MINUTE_MS, min: 0, max: 2, ...change } as const;
      return mesh.run(self, putCommand(platform, machinePools, { name: 'cloud' }, values));
    },
    /** Lets the next new machines join. */
    async boot(count: number) {
      const isNew = ({ id }: FakeMachine) => !numbers.has(id);
      await mesh.until('new machines', () => cloud.machines.filter(isNew).length >= count);
      await mesh.advance(500);
      for (const machine of cloud.machines.filter(isNew)) {
        const number = spare.shift() ?? expect.unreachable();
        numbers.set(machine.id, number);
        await admit(machine, number);
        Object.defineProperty(mesh.host(number), 'name', { value: machine.name });
        await mesh.restart(number);
      }
    },
    async deploy(app: string, replicas: number, spec: object = {}, mode?: 'job') {
      const full = { image: 'test:1', memoryBytes: 600 * MiB, allowWorkers: true as const, ...spec };
      const command = { kind: 'app.deploy', stack: 'shop', app, cluster: 'default', spec: full } as const;
      return (await mesh.run(self, { ...command, ...(mode ? { mode } : { replicas }) })).operationId ?? '';
    },
  };
}
