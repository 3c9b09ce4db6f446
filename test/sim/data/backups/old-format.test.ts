import { expect, it } from 'vitest';
import { writeManifest } from '../../../../agent/data/backups/offsite/manifests.ts';
import { readOffsiteBackup } from '../../../../agent/data/backups/offsite-restore/read-offsite-backup.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';
import { repository, withTarget } from './offsite-scenario.ts';

it('refuses an off-site backup of 0.3.0 for a mesh, a volume and a new target, and leaves it unchanged', () =>
  withTarget(async ({ mesh, first: { restic, platform }, stored, run, manifests }) => {
    const { signal, actor } = context;
    await run();
    const manifest = (await mesh.settle(manifests()))[0] ?? expect.unreachable();
    // Of two manifests of one backup, the later one counts.
    await mesh.settle(writeManifest(restic, repository, { ...manifest, version: 1 }, signal));
    const before = [...stored.snapshots.keys()];
    const volume = { stack: 'shop', volume: 'one', backup: manifest.id };
    const attempts: (() => Promise<unknown>)[] = [
      () => readOffsiteBackup({ restic, repository, signal }, undefined),
      () => platform.offsiteRestore.sourceOf(volume, 'shop', actor, signal),
      // A stack is restored only from a target of the mesh.
      () => platform.offsite.openTarget({ ...repository, isPassphraseStored: true }, true, signal),
    ];
    for (const attempt of attempts) await expect(mesh.settle(attempt())).rejects.toThrow('0.3.0 or earlier');
    expect([...stored.snapshots.keys()]).toEqual(before);
  }));
