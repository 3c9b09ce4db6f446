import { expect, it, vi } from 'vitest';
import { pause } from '../../../../../agent/foundation/lib/pause.ts';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { verbatim } from '../../../../../protocol/messages/message.ts';
import type { MemoryHost } from '../../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../../framework/memory-mesh.ts';
import { deployed, onMesh } from '../../../framework/agent-scenario.ts';
import { stackOn } from '../../../stacks/deploys/stack-scenario.ts';
import { replicasOf, three } from '../../../storage/volumes/scenario.ts';
import { restoresOf, services } from './scenario.ts';

/** Starts the restore of two volumes on the second host, and returns when the first is finished and the second half-filled. */
async function halfRestored(mesh: MemoryMesh) {
  const host = mesh.host(2);
  for (const volume of ['one', 'two'])
    await deployed(mesh, 1, { kind: 'volume.create', stack: 'shop', volume, hostId: host.id });
  await stackOn(mesh).up(services);
  const volumes = () => ['db', 'files'].flatMap((app) => replicasOf(mesh, app).map(({ files }) => files));
  for (const files of volumes()) files.set('row', 'saved');
  const shop = restoresOf(mesh, 'shop');
  await shop.backUp();
  for (const files of volumes()) files.set('row', 'changed');

  const filled: string[] = [];
  const dockerNames: string[] = [];
  const lost = new AbortController();
  const restoreVolume = host.restic.restoreVolume.bind(host.restic);
  vi.spyOn(host.restic, 'restoreVolume').mockImplementation(async (repository, snapshot, dockerName, signal) => {
    filled.push(dockerName.split('.')[1] ?? '');
    dockerNames.push(dockerName);
    if (filled.length !== 2) return restoreVolume(repository, snapshot, dockerName, signal);
    host.engine.volumes.get(dockerName)?.files.set('row', 'half');
    await pause(mesh.clock, 3_600_000, AbortSignal.any([signal, lost.signal]));
    throw new ShoalError('host-unreachable', verbatim('The connection was lost.'));
  });
  const id = await shop.start();
  await mesh.until('the second volume', () => filled.length === 2);
  await mesh.advance(1_000);
  return {
    host,
    finishedName: dockerNames[0] ?? '',
    loseConnection: () => lost.abort(),
    /** Waits for the restore, and returns the volumes that were filled, in order. */
    async result(): Promise<string[]> {
      expect(await shop.problemOf(id)).toBeUndefined();
      expect(volumes().map((files) => files.get('row'))).toEqual(['saved', 'saved']);
      return filled;
    },
  };
}

async function restartSlowly(mesh: MemoryMesh, { number }: MemoryHost): Promise<void> {
  mesh.kill(number);
  await mesh.advance(60_000);
  await mesh.restart(number);
}

it('keeps the finished volume when the agent is away for a minute, and fills the other again', () =>
  onMesh(three, async (mesh) => {
    const { host, result } = await halfRestored(mesh);
    await restartSlowly(mesh, host);
    expect(await result()).toEqual(['one', 'two', 'two']);
  }));

it('keeps the finished volume when the connection to the backup is lost', () =>
  onMesh(three, async (mesh) => {
    const { loseConnection, result } = await halfRestored(mesh);
    loseConnection();
    expect(await result()).toEqual(['one', 'two', 'two']);
  }));

it('fills a finished volume again if Docker has lost it', () =>
  onMesh(three, async (mesh) => {
    const { host, finishedName, result } = await halfRestored(mesh);
    host.engine.volumes.delete(finishedName);
    await restartSlowly(mesh, host);
    expect(await result()).toEqual(['one', 'two', 'one', 'two']);
  }));
