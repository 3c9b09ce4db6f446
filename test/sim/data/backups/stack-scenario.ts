import { expect } from 'vitest';
import type { PlanContext } from '../../../../agent/workloads/apps/api.ts';
import type { DrillRequest } from '../../../../protocol/schemas/data/drill.ts';
import type { StackBackupRequest } from '../../../../protocol/schemas/data/stack-backup.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';
import { filesOf, type Shop, withShop } from '../forks/fork-scenario.ts';
import { putTarget } from './offsite-scenario.ts';

function backupsOf(shop: Shop) {
  const { mesh } = shop;
  const site = {
    async backUp(): Promise<string> {
      const id = await shop.begin({ kind: 'backup.start', operation: 'backup-run' });
      await shop.problemOf(id);
      return id;
    },
    write(value: string): void {
      for (const app of ['shop/web', 'team/db']) filesOf(mesh, app).set('row', value);
    },
    rows: () => shop.rowsOf('shop/web', 'team/db'),
    command: (request: StackBackupRequest = {}, sender: PlanContext = context) =>
      mesh.settle(shop.platform().stackBackups.command('shop', request, sender)),
    /** Returns the problem of the restore. */
    restore: async (request: StackBackupRequest = {}, sender: PlanContext = context) =>
      shop.problemOf(await shop.begin(await site.command(request, sender), sender)),
    removeStack: (volumes = true) => shop.succeeds({ kind: 'stack.delete', stack: 'shop', volumes, others: 'keep' }),
    async removeDatabase(): Promise<void> {
      await shop.db.unlink('team/db', 'shop');
      await shop.succeeds({ kind: 'database.delete', stack: 'team', database: 'db', volumes: true });
    },
    status: () => shop.platform().drills.of('shop'),
    latest: () => site.status().drills[0] ?? expect.unreachable(),
    problems: () => site.status().problems.map(({ kind }) => kind),
    start: (request: DrillRequest = {}) => mesh.run(shop.via, { kind: 'drill.start', stack: 'shop', ...request }),
    /** Waits for the drill to end, and checks that nothing of its copy is left. */
    async ended() {
      await mesh.until('the drill to end', () => site.status().drills[0]?.phase === 'done', 900_000);
      const { copy } = site.latest();
      const { catalog } = mesh.host(shop.via).services;
      const prefixes = ['stacks/', 'apps/', 'volumes/', 'databases/', 'dblinks/'];
      expect(
        prefixes.flatMap((prefix) => catalog.keys(prefix as never)).filter((key) => key.includes(`/${copy}`)),
      ).toEqual([]);
      const stored = () => mesh.running.flatMap(({ engine }) => [...engine.volumes.keys()]);
      await mesh.until('its data to go', () => !stored().some((name) => name.startsWith(copy)), 120_000);
      return site.latest();
    },
    drill: async (request?: DrillRequest) => site.start(request).then(site.ended),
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
