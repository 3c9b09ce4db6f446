import type { PlanContext } from '../../../../agent/workloads/apps/api.ts';
import { backupIdOf } from '../../../../protocol/ids.ts';
import type { RestoreRequest } from '../../../../protocol/schemas/data/backups/restore.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';
import { filesOf, type Shop, withShop } from '../forks/fork-scenario.ts';
import { putTarget } from './scenario.ts';

function backupsOf(shop: Shop) {
  const { mesh } = shop;
  const site = {
    async backUp(): Promise<string> {
      const id = await shop.begin({ kind: 'backup.create', places: ['main'] });
      await shop.problemOf(id);
      return backupIdOf(id);
    },
    write(value: string): void {
      for (const app of ['shop/web', 'team/db']) filesOf(mesh, app).set('row', value);
    },
    rows: () => shop.rowsOf('shop/web', 'team/db'),
    command: (request: RestoreRequest = {}, sender: PlanContext = context) =>
      mesh.settle(shop.platform().restores.command('shop', request, sender)),
    /** Returns the problem of the restore. */
    restore: async (request: RestoreRequest = {}, sender: PlanContext = context) =>
      shop.problemOf(await shop.begin(await site.command(request, sender), sender)),
    removeStack: (volumes = true) => shop.succeeds({ kind: 'stack.delete', stack: 'shop', volumes, others: 'keep' }),
    async removeDatabase(): Promise<void> {
      await shop.db.unlink('team/db', 'shop');
      await shop.succeeds({ kind: 'database.delete', stack: 'team', database: 'db', volumes: true });
    },
  };
  return site;
}

/** Runs a scenario with the stack `shop`, its database and a target. */
export const withBackups = (
  options: Parameters<typeof withShop>[0],
  play: (site: ReturnType<typeof backupsOf>, shop: Shop) => Promise<void>,
) =>
  withShop(options, async (shop) => {
    await putTarget(shop.mesh, shop.mesh.host(1));
    const site = backupsOf(shop);
    site.write('a');
    await play(site, shop);
  });
