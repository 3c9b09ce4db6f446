import { expect, it } from 'vitest';
import { scheduleKeyOf } from '../../../../../agent/data/backups/schedules/records.ts';
import { composeOf, startStackCli } from '../../../../framework/stack-cli.ts';
import { context, Databases } from '../../databases/scenario.ts';
import { filesOf } from '../../forks/fork-scenario.ts';
import { putTarget } from '../scenario.ts';

const { mesh, cli, fails, pushImage } = await startStackCli(3, { localImages: ['postgres:17'] });

async function deploy(stack: string, user = 'root'): Promise<void> {
  await pushImage(`${stack}/web`, stack);
  const files = composeOf('volumes: [data:/data]', { top: 'volumes: { data: {} }', image: `${stack}/web` });
  await cli(`stack deploy ${stack}`, { files, user });
  filesOf(mesh, `${stack}/web`).set('row', 'a');
}

it('warns of data that was read live, or after its backup command had failed', async () => {
  await deploy('cache');
  await cli('backup create cache --live');
  expect(await cli('restore cache --dry-run')).toMatch(/without a pause.*cache\/data/);
  await fails('backup create cache --exec false');
  expect(await cli('restore cache --dry-run')).toMatch(/had an error.*cache\/data/);
  await cli('backup create cache');
  expect(await cli('restore cache --dry-run')).not.toContain('warning');
});

it('tells a developer that a restored schedule lacks its target', async () => {
  await cli('team transfer namespace blog blue');
  await deploy('blog', 'developer');
  await putTarget(mesh, mesh.host(1));
  await cli('backup schedule blog --to mesh --to main');
  await cli('backup create blog');
  await cli('stack rm blog --purge --volumes --yes');
  await mesh.until('the schedule is gone', () => !mesh.host(1).services.catalog.get(scheduleKeyOf('blog')));
  expect(await cli('restore blog --dry-run')).not.toContain('warning');
  expect(await cli('restore blog --yes', { user: 'developer' })).toContain('no longer backs up to: main');
});

it('says that a transfer leaves the backups from before a purge behind', async () => {
  await deploy('wiki');
  await cli('backup create wiki');
  const transfer = 'stack transfer wiki blue --force --dry-run';
  expect(await cli(transfer)).not.toContain('will not see');
  await cli('stack rm wiki --purge --volumes --yes');
  await cli('restore wiki --yes');
  expect(await cli(transfer)).toMatch(/will not see the backups.*1 in all/s);
});

it('names a linked database that is gone or has left the team', async () => {
  await deploy('shop');
  await new Databases(mesh).create();
  await cli('db link team/db shop');
  await cli('backup create shop');
  await cli('db unlink team/db shop');
  await cli('db rm team/db --yes');
  const warning = /no link to.*team\/db/;
  expect(await cli('restore shop --dry-run')).not.toMatch(warning);
  expect(await cli('restore shop --skip team/db --dry-run')).toMatch(warning);
  await cli('stack transfer team blue --force --yes');
  expect(await cli('restore shop --dry-run')).toMatch(warning);
  expect(await cli('restore shop --as copy --dry-run')).toMatch(warning);
});

it('says that a link returns to its database, and leaves out one in the bin', async () => {
  await deploy('news');
  const databases = new Databases(mesh);
  for (const stack of ['first', 'second']) {
    const { operationId = '' } = await mesh.settle(
      databases.api.create(stack, { name: 'db', engine: 'postgres', version: '17' }, context),
    );
    await databases.finished(operationId);
  }
  await cli('db link first/db news');
  await cli('backup create news');
  await cli('db unlink first/db news');
  await cli('db link second/db news');
  const restore = 'restore news --skip first/db';
  expect(await cli(`${restore} --dry-run`)).toMatch(/will name the database first\/db again, and no longer second\/db/);
  await cli('stack rm first');
  expect(await cli(`${restore} --yes`)).toMatch(/no link to.*first\/db/);
});

it.for(['--purge --yes', '--yes'])('leaves out a route whose name is taken after stack rm %s', async (flags) => {
  const stack = flags.includes('purge') ? 'purged' : 'binned';
  await deploy(stack);
  await cli(`deploy ${stack}/tool --image ${stack}/web --route tool.${stack}.test:80`);
  await cli(`route add ${stack}/web ${stack}.test:80`);
  await cli(`backup create ${stack}`);
  await cli(`stack rm ${stack} ${flags}`);
  await cli(`deploy new-${stack}/web --image ${stack}/web --route ${stack}.test:80 --route tool.${stack}.test:80`);
  expect(await cli(`restore ${stack} --yes`)).toMatch(/left out, because another stack has taken.*tool\./);
  expect(await cli(`route ls ${stack}`)).not.toContain(`${stack}.test`);
});

it('promises no undo for a volume whose host is lost', async () => {
  await cli(`volume create lost/data --host ${mesh.host(3).name}`);
  await deploy('lost');
  await cli('backup create lost');
  expect(await cli('restore lost --dry-run')).toContain('you can undo this');
  expect(await cli('restore lost --no-undo --dry-run')).toContain('You cannot undo this');
  mesh.kill(3);
  await mesh.until('the loss', () => mesh.host(1).platform.volumes.list('lost')[0]?.status === 'unreachable');
  expect(await cli('restore lost --dry-run')).toContain('You cannot undo this for the data of lost/data');
});

it('brings back the settings of an app that was purged, and leaves those of a running one', async () => {
  const settings = () => mesh.host(1).platform.app('notes', 'web')?.item;
  await deploy('notes');
  await cli('app set notes/web --keep-versions 3 --on-host-loss never --description Notes');
  await cli('backup create notes');
  await cli('app set notes/web --keep-versions 4');
  await cli('restore notes --yes --no-undo');
  expect(settings()?.keepVersions).toBe(4);
  await cli('stack rm notes --purge --volumes --yes');
  await cli('restore notes --yes');
  expect(mesh.host(1).platform.volumes.list('notes')).toMatchObject([{ lastBackupAt: expect.any(String) }]);
  expect(settings()).toMatchObject({ keepVersions: 3, onHostLoss: { replace: 'never' }, description: 'Notes' });
});
