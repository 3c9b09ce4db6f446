import { expect, it, vi } from 'vitest';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { verbatim } from '../../../../../protocol/messages/message.ts';
import { deployed, onMesh } from '../../../framework/agent-scenario.ts';
import { atEveryStep } from '../../../framework/every-step.ts';
import { stackOn } from '../../../stacks/deploys/stack-scenario.ts';
import { onlyReplica } from '../../../storage/volumes/scenario.ts';
import { withShop } from '../../forks/fork-scenario.ts';
import { restoresOf, withBackup } from './scenario.ts';

const row = { only: ['two'], file: '/row' };

it('overwrites one file only after a confirmation, and stops no app', () =>
  withBackup(async (shop) => {
    const { files, engineId } = onlyReplica(shop.mesh, 'files');
    files.set('newer', 'kept');
    expect((await shop.plan(row)).file).toMatchObject({ volume: 'two', path: '/row', sizeBytes: 5, replacedBytes: 7 });
    await expect(shop.start(row)).rejects.toThrow('/row exists, so nothing was changed');
    await shop.restore({ ...row, replaceFile: true });
    expect(Object.fromEntries(files)).toEqual({ row: 'saved', newer: 'kept' });
    expect([shop.read(), onlyReplica(shop.mesh, 'files').engineId]).toEqual([['changed', 'saved'], engineId]);

    files.delete('row');
    const raced = await shop.start(row);
    files.set('row', 'written meanwhile');
    expect([await shop.problemOf(raced), files.get('row')]).toEqual([
      expect.stringContaining('exists'),
      'written meanwhile',
    ]);
  }));

it('says what is wrong with a request', () =>
  withBackup(async (shop) => {
    for (const [request, text] of [
      [{ file: '/row' }, '--only: one, two'],
      [{ ...row, file: '/' }, 'not a regular file'],
      [{ ...row, file: '../row' }, '..'],
      [{ ...row, file: '/none' }, 'none'],
      [{ ...row, as: 'old' }, '--as cannot be used with --file'],
    ] as const)
      await expect(shop.plan(request)).rejects.toThrow(text);
    const { files } = onlyReplica(shop.mesh, 'files');
    files.delete('row');
    files.set('row/inside', 'kept');
    await expect(shop.start({ ...row, replaceFile: true })).rejects.toThrow('now a folder or a link');
  }));

it('refuses a file of a database', () =>
  withShop({ hosts: 1 }, async ({ mesh }) => {
    const restores = restoresOf(mesh, 'team');
    await restores.backUp();
    await expect(restores.plan({ file: '/row' })).rejects.toThrow('A database is restored as a whole');
  }));

it('keeps the current file if the transfer breaks, and leaves nothing behind', () =>
  withBackup(async (shop) => {
    const { files, host } = onlyReplica(shop.mesh, 'files');
    const update = host.volumeFiles.update.bind(host.volumeFiles);
    async function* cutAfterContent(archive: AsyncIterable<Uint8Array> | Uint8Array[]) {
      let sentBytes = 0;
      for await (const chunk of archive) {
        if (sentBytes >= 1_024) throw new ShoalError('host-unreachable', verbatim('the transfer broke'));
        sentBytes += chunk.length;
        yield chunk;
      }
    }
    vi.spyOn(host.volumeFiles, 'update').mockImplementationOnce((volume, removals, archive, signal) =>
      update(volume, removals, cutAfterContent(archive), signal),
    );
    expect(await shop.problemOf(await shop.start({ ...row, replaceFile: true }))).toBeDefined();
    expect(Object.fromEntries(files)).toEqual({ row: 'changed' });
  }));

it('puts a deleted file back on a worker', () =>
  onMesh({ hosts: 2, workers: [2], latencyMs: 2 }, async (mesh) => {
    await deployed(mesh, 1, { kind: 'volume.create', stack: 'shop', volume: 'one', hostId: mesh.host(2).id });
    await stackOn(mesh).up({ db: 'volumes: ["one:/data"], x-shoal: { allowWorkers: true }' });
    const restores = restoresOf(mesh, 'shop');
    const { files } = onlyReplica(mesh, 'db');
    files.set('logos/old/a.png', 'saved');
    await restores.backUp();
    files.clear();
    await restores.restore({ file: 'logos/old/a.png' });
    expect(Object.fromEntries(files)).toEqual({ 'logos/old/a.png': 'saved' });
  }));

atEveryStep('volume-file-restore', {
  run: (play) =>
    withBackup((shop) =>
      play(shop.mesh, async () => ({
        start() {
          shop.write('changed');
          return shop.start({ ...row, replaceFile: true });
        },
        async check({ state }) {
          const files = Object.fromEntries(onlyReplica(shop.mesh, 'files').files);
          expect(files).toBeOneOf([{ row: 'saved' }, ...(state === 'succeeded' ? [] : [{ row: 'changed' }])]);
        },
      })),
    ),
});
