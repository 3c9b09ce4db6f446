import type { Volume } from '../../protocol/schemas/storage/volume.ts';
import type { SyntheticMesh } from './synthetic-mesh.ts';

const GiB = 1024 ** 3;

/** Adds a volume that was moved, an unused NFS share, and an image's volume whose data is missing. */
export function addSampleVolumes(mesh: SyntheticMesh): void {
  const [first, second] = mesh.allHosts.map(({ id, name }) => ({ hostId: id, hostName: name }));
  if (first === undefined || second === undefined) return;
  const inHours = (hours: number) => new Date(Date.now() + hours * 3_600_000).toISOString();
  const base: Omit<Volume, 'stack' | 'name'> = {
    sharing: 'shared',
    status: 'ready',
    createdAt: inHours(-6),
    users: [],
    oldCopies: [],
  };
  mesh.allVolumes.push(
    {
      ...base,
      ...first,
      stack: 'shop',
      name: 'uploads',
      dockerName: 'shoal_shop_uploads_2',
      sizeBytes: 4 * GiB,
      users: [{ app: 'web', target: '/srv/uploads', readOnly: false }],
      oldCopies: [
        { id: '0'.repeat(26), ...second, dockerName: 'shoal_shop_uploads', sizeBytes: 3 * GiB, expiresAt: inHours(20) },
      ],
      lastBackupAt: inHours(-2),
    },
    { ...base, stack: 'media', name: 'archive', nfs: { server: 'nas.example.com', path: '/archive' } },
    {
      ...base,
      ...second,
      stack: 'data',
      name: 'web_var-lib-db',
      sharing: 'per-replica',
      status: 'missing',
      detail: `The data is missing on ${second.hostName}. Restore a backup, or reset the volume.`,
      image: { app: 'web', path: '/var/lib/db' },
      users: [{ app: 'web', target: '/var/lib/db', readOnly: false }],
    },
  );
}
