import { globSync, readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { recordKinds } from '../../agent/daemon/modules.ts';
import { CHAIN_BYTES_MAX } from '../../agent/foundation/audit/core/segments.ts';
import { shareOf } from '../../agent/foundation/lib/core/share.ts';
import { kindOf } from '../../agent/foundation/mesh/core/records/key-index.ts';
import { accountRules } from '../../agent/tenancy/quotas/shares/core/accounts.ts';
import { limits } from '../../protocol/limits.ts';
import { routeLimits } from '../../protocol/schemas/traffic/route.ts';
import * as constants from './constant-shares.ts';
import { moduleOf } from './import-graph.ts';
import { bounded, catalogLimits, hostLimits, notShared } from './limit-shares.ts';

const read = (path: string) => readFileSync(path, 'utf8');
const namesIn = (list: string) => list.match(/\S+/g) ?? [];
const inCode = (name: string) => (name.includes('.') ? name.replace('.', 'Limits.') : `limits.${name}`);

async function allLimits(): Promise<string[]> {
  const found: string[] = [];
  for (const path of globSync('protocol/**/*.ts', { exclude: ['protocol/messages/**'] })) {
    for (const [, table = ''] of read(path).matchAll(/^export const (limits|[a-z]\w*Limits) = \{/gm))
      found.push(...Object.keys((await import(resolve(path)))[table]).map((name) => `${table}.${name}`));
  }
  return found;
}

it('has a share for every limit, or a reason in limit-shares.ts why it needs none', async () => {
  const listed = [catalogLimits, hostLimits, { bounded }, notShared].flatMap(Object.values).flatMap(namesIn);
  expect(listed.map(inCode).sort()).toEqual((await allLimits()).sort());
});

it('has a share for every limit in agent/, or a reason in constant-shares.ts why it needs none', () => {
  const paths = globSync('agent/**/*.ts').filter((path) => !/^agent\/cli\/|-fake\.ts$/.test(path));
  const found = paths.flatMap((path) =>
    [...read(path).matchAll(/^(?:export )?const (\w+)(?:: .+?)? =(?! \(.*=>| \($)/gm)]
      .map(([, name = '']) => name)
      .filter(
        (name) => /(^|_)(MAX|LIMITS?|CAPACITY)(_|$)|^[a-z]\w*Limits$/.test(name) && !constants.ofOneItem.test(name),
      )
      .map((name) => `${basename(moduleOf(path))}/${basename(path, '.ts')}:${name}`),
  );
  const lists = [
    constants.divided,
    constants.dividedByAddress,
    constants.bounded,
    ...Object.values(constants.undivided),
    ...Object.values(constants.notShared),
  ];
  expect(lists.flatMap(namesIn).sort()).toEqual(found.sort());
});

it('takes the size of each shared limit from its constant', () => {
  for (const [name] of Object.values(catalogLimits).map(namesIn))
    if (name !== undefined) expect(read('agent/tenancy/quotas/shares/core/shared-limits.ts')).toContain(inCode(name));
  for (const [path, list] of Object.entries(hostLimits))
    for (const name of namesIn(list)) expect(read(path), path).toContain(name.split('.').at(-1));
});

it('tells users about every limit that has no share', () => {
  for (const words of Object.keys(constants.undivided)) expect(read('docs/security.md')).toContain(words);
});

it('has a port for every route, so that the share of routes also divides the ports', () => {
  expect(routeLimits.lastPort - routeLimits.firstPort).toBeGreaterThan(routeLimits.routes);
});

it('says in accounts.ts whose share each record kind uses', () => {
  const kinds = new Set(['history', ...recordKinds.map(({ name }) => kindOf(name))]);
  expect([...accountRules.keys()].sort()).toEqual([...kinds].sort());
});

/** Evaluates a constant that its file does not export. */
const constantOf = (file: string, name: string) =>
  runInNewContext(`(${read(`agent/${file}.ts`).match(`const ${name} = (.+);`)?.[1]})`, { limits });

it('serves a peer more streams than all limits of streams allow together', () => {
  const files = constantOf('inspection/files/container-streams', 'STREAMS_MAX');
  const capacities: Record<string, number> = {
    // Only workers get these streams.
    'agent/data/backups/wal/replay-log.ts': 0,
    'agent/data/databases/container-tasks.ts':
      constantOf('data/databases/container-tasks', 'TASKS_MAX') +
      constantOf('data/databases/container-tasks', 'LASTING_MAX'),
    'agent/data/databases/uploads.ts': constantOf('data/databases/uploads', 'UPLOADS_MAX'),
    'agent/inspection/files/container-streams.ts': files.script + files.export + 1,
    'agent/inspection/logs/access/access-source.ts': limits.logStreams,
    'agent/inspection/logs/history/history-source.ts': limits.logSearches,
    'agent/inspection/logs/log-source.ts': limits.logStreams,
    'agent/inspection/ssh/ports/port-forwards.ts': constantOf('inspection/ssh/ports/port-forwards', 'CONNECTIONS_MAX'),
    'agent/inspection/terminal/shell-calls.ts': constantOf('inspection/terminal/mesh-shells', 'CONNECTIONS_MAX'),
    // The reading host limits what takes long. A folder needs one stream for its index, and one for its files.
    'agent/storage/archives/archive-reader.ts':
      2 * constantOf('data/backups/files/index', 'READS_MAX') +
      constantOf('data/backups/transfer/index', 'TRANSFERS_MAX') +
      constantOf('storage/volumes/volume-slots', 'AT_ONCE_MAX'),
  };
  const servers = globSync('agent/**/*.ts').filter((path) => read(path).includes('calls.serveStream('));
  // The other streams lead from or to a worker, and `limits.workerStreams` applies to them.
  expect(servers.filter((path) => !path.includes('worker')).sort()).toEqual(Object.keys(capacities));
  expect(Object.values(capacities).reduce((sum, size) => sum + size)).toBeLessThan(limits.streamsPerPeer);
});

it('has a place for every container of a host in the queue for LAN networks', () => {
  expect(constantOf('traffic/network/lan-containers', 'WAITING_MAX')).toBeGreaterThan(limits.containersPerHost);
});

it("has room for audit copies after one team has filled its share on five hosts, and every host's surplus", () => {
  const { accepted, refused, surplus } = CHAIN_BYTES_MAX;
  const share = shareOf({ capacity: accepted + refused, usedByOthers: 0, holder: 'team', teamCount: 2 });
  const folderBytes = constantOf('foundation/audit/segment-store', 'FOLDER_BYTES_MAX');
  // On average, a host stores the chains of three hosts. Copies of surplus chains stop at half of the folder.
  expect(5 * share + surplus).toBeLessThan(folderBytes / 2);
});
