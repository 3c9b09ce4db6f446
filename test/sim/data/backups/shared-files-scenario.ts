import { randomBytes } from 'node:crypto';
import { expect } from 'vitest';
import { blobsIn, blobsOfBackup } from '../../../../agent/storage/archives/core/archives-of.ts';
import { fileLists } from '../../../../agent/storage/archives/core/file-lists.ts';
import { backupRecords } from '../../../../agent/storage/archives/records.ts';
import { filesOfArchive } from '../../../../agent/storage/volumes/volume-files-fake.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import { data, onlyReplica, otherThan } from '../../storage/volumes/scenario.ts';
import { backUp, backupsAt } from './scenario.ts';

export const DAY_MS = 86_400_000;
export const ofTeam = { stack: 'team' };
export const { signal } = new AbortController();

/** Returns a text that fills this many packs of the fake restic. */
export const textOfPacks = (count: number): string => randomBytes(count * 128 * 1024).toString('hex');

function siteOn(mesh: MemoryMesh) {
  const { host, files } = onlyReplica(mesh);
  const other = otherThan(mesh, host);
  const view = () => (mesh.running[0] ?? host).platform.resources.view;
  const recordOf = (id: string) =>
    view().get(backupRecords.key('team', id)) ?? expect.unreachable(`${id} is not listed`);
  const stored = () => new Set(mesh.running.flatMap(({ layers }) => layers.list().map(({ digest }) => digest)));
  return {
    mesh,
    /** The host of the volume. */
    host,
    other,
    files,
    view,
    recordOf,
    stored,
    lists: () => fileLists(view()),
    list: () => backupsAt(mesh.running[0] ?? host, ofTeam),
    /** Returns the largest pack of a backup. */
    packOf: (id: string): Digest =>
      blobsIn(view(), recordOf(id).volumes).sort((a, b) => b.storedBytes - a.storedBytes)[0]?.digest ??
      expect.unreachable(),
    holdersOf: (digest: Digest) => mesh.running.filter(({ layers }) => layers.stat(digest)?.isPinned),
    /** Reads the volume of a backup through a host, from the first place that has it. */
    async read(id: string, { services }: MemoryHost = other): Promise<ReadonlyMap<string, string>> {
      const [volume = expect.unreachable()] = recordOf(id).volumes;
      const reading = services.places.firstOf(volume, (place, ref) => Array.fromAsync(place.open(ref, signal)));
      return filesOfArchive(Buffer.concat(await mesh.settle(reading)));
    },
    /** Jumps the clocks, so that every controller runs. */
    async pass(ms: number): Promise<void> {
      mesh.clock.sleep(ms);
      await mesh.advance(20_000);
    },
    /** Lists the blobs on running hosts that no listed backup needs. */
    leaked(): Digest[] {
      const records = view().list(backupRecords.prefix());
      const needed = records.flatMap(({ value }) => blobsOfBackup(view(), value).map(({ digest }) => digest));
      return [...stored().difference(new Set(needed))];
    },
  };
}

export type SharedFilesSite = ReturnType<typeof siteOn>;

/** Runs a scenario on a volume with a large file, whose first backup in the mesh is on three hosts. It gets no automatic backups. */
export const withFirstBackup = (play: (site: SharedFilesSite, first: string) => Promise<void>, hosts = 3) =>
  onMesh({ hosts, latencyMs: 2 }, async (mesh) => {
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
    await mesh.run(1, { kind: 'backup.schedule', ...ofTeam, isEnabled: true, schedule: { expression: '@yearly' } });
    const site = siteOn(mesh);
    site.files.set('large', textOfPacks(1)).set('row', 'first');
    const first = await backUp(mesh, ofTeam);
    await mesh.until('all replicas', () => site.holdersOf(site.packOf(first)).length === Math.min(3, hosts));
    await play(site, first);
  });
