import { gzipSync } from 'node:zlib';
import { isSequential } from '../../../protocol/schemas/foundation/operation.ts';
import type { Client } from '../client.ts';
import { ADOPTABLE_VOLUME, DATABASE, MiB, stacks } from '../test-app.ts';
import { type Action, flags, rollsOut, sends, type Turn } from './action.ts';

const databases = { features: ['databases'] } as const;
/** How long a client waits for an import to ask for its file. */
const UPLOAD_ATTEMPTS = 40;

/** Sends the file when an import asks for it. */
async function uploadDump(
  { run, release }: Turn,
  client: Client,
  params: { stack: string; database: string; operation: string },
): Promise<void> {
  for (let attempt = 0; attempt < UPLOAD_ATTEMPTS; attempt++) {
    await run.world.sleep(500);
    const current = await client.get('getOperation', { params: { operation: params.operation } });
    if (current?.state !== 'running') return;
    if (!isSequential(current) || current.waiting?.codedDetail?.code !== 'databases.waiting-for-dump') continue;
    return void (await client.send(
      'uploadDatabaseDump',
      { params },
      { upload: gzipSync(`imported-${release.name}\n`) },
    ));
  }
}

/** Checks whether the rows of `pg` are those of an ordinary app. A new database of that name starts without them. */
async function hasRowsOfApp({ client, layout }: Turn, stack: string): Promise<boolean> {
  if (!layout.features.includes('adoptions')) return false;
  if (await client.get('getDatabase', { params: { stack, database: DATABASE } })) return false;
  return (await client.get('getVolume', { params: { stack, volume: ADOPTABLE_VOLUME } })) !== undefined;
}

/** One-step databases and their links. */
export const databaseActions: Readonly<Record<string, Action>> = {
  'create-database': sends('createDatabase', { ...databases, weight: 0.7, isOpening: true }, async (turn) => {
    const stack = await turn.fittingName(({ apps }) => apps.every(({ name }) => name !== DATABASE), [...stacks]);
    const standbyIntervalMs = turn.layout.features.includes('standbys')
      ? turn.maybe('standby', 10_000, 0.6)
      : undefined;
    const body = {
      name: DATABASE,
      engine: 'postgres',
      version: '17',
      memoryBytes: 256 * MiB,
      standbyIntervalMs,
    } as const;
    return {
      command: `db create ${stack}/${DATABASE} --engine postgres --version 17${flags({ standby: standbyIntervalMs && '10s' })}`,
      request: { params: { stack }, body },
      discards: (await hasRowsOfApp(turn, stack)) ? [`${stack}/${DATABASE}`] : [],
      async after(_, client) {
        const connection = await client.get('getDatabaseConnection', { params: { stack, database: DATABASE } });
        if (connection?.password) turn.run.journal.secrets.add(connection.password);
      },
    };
  }),
  'delete-database': sends('deleteDatabase', { ...databases, weight: 0.6 }, async (turn) => {
    const [database, volumes] = [await turn.database(), turn.maybe('volumes', true)];
    if (database === undefined) return;
    const { path, params } = database;
    const command = `db rm ${path}${flags({ volumes })}`;
    return { command, request: { params, query: { volumes } }, stops: [path], discards: volumes ? [path] : [] };
  }),
  'convert-database': sends('convertDatabase', { ...databases, hostsMin: 3, weight: 1.5 }, async (turn) => {
    const database = await turn.database();
    if (database === undefined) return;
    const { path, params } = database;
    const ha = database.ha === undefined;
    return { command: `db ha ${path}${ha ? '' : ' --off'}`, request: { params, body: { ha } }, stops: [path] };
  }),
  'upgrade-database': sends('upgradeDatabase', { ...databases, weight: 1.5 }, async (turn) => {
    const [database, version] = [await turn.database(), turn.dice.pick('version', ['17.2', '18', '18'])];
    if (database === undefined) return;
    const { path, params, stack } = database;
    return {
      command: `db upgrade ${path} --version ${version}`,
      request: { params, body: { version } },
      stops: [`${stack}/*`],
    };
  }),
  'update-database': sends('startUpdate', { ...databases, weight: 1 }, async (turn) => {
    const [database, force] = [await turn.database(), turn.maybe('without a trial', true)];
    if (database === undefined) return;
    const { path, stack } = database;
    turn.run.world.publishPostgres?.(turn.release.name);
    return {
      command: `stack updates run ${stack} --app ${DATABASE}${flags({ force })}`,
      note: 'after upstream has moved the tags of postgres',
      request: { params: { stack }, body: { apps: [DATABASE], action: force ? 'force' : 'update' } },
      stops: [path],
    };
  }),
  'import-database': sends(
    'importDatabase',
    { ...databases, weight: 2, alsoWrites: ['uploadDatabaseDump'] },
    async (turn) => {
      const database = await turn.database();
      if (database === undefined) return;
      const { path, params, stack } = database;
      return {
        command: `db import ${path} dump.sql.gz`,
        request: { params, body: {} },
        stops: [`${stack}/*`],
        discards: [path],
        after: ({ id }, client) => void uploadDump(turn, client, { ...params, operation: id }),
      };
    },
  ),
  'rotate-password': sends('rotateDatabasePassword', { ...databases, weight: 1 }, async (turn) => {
    const database = await turn.database();
    if (database === undefined) return;
    const { path, params, stack } = database;
    const links = (await turn.client.list('listDatabaseLinks')).filter((link) => link.database.stack === stack);
    return {
      command: `db rotate-password ${path}`,
      request: { params },
      stops: links.map((link) => `${link.stack}/*`),
      downtime: links.flatMap((link) => rollsOut(link.stack).downtime ?? []),
    };
  }),
  'link-database': sends('linkDatabase', { ...databases, weight: 2, isOpening: true }, async (turn) => {
    const [database, target] = [
      await turn.database(),
      await turn.stack(({ apps }) => apps.some(({ name }) => name !== DATABASE)),
    ];
    if (database === undefined || target === undefined) return;
    const request = { params: database.params, body: { stack: target.name } };
    return { command: `db link ${database.path} ${target.name}`, request, stops: [`${target.name}/*`, database.path] };
  }),
  'unlink-database': sends('unlinkDatabase', { ...databases, weight: 1 }, async (turn) => {
    const database = await turn.database();
    if (database === undefined) return;
    const { path, params } = database;
    const { stack } =
      turn.recent(
        (await turn.client.list('listDatabaseLinks')).filter((link) => link.database.stack === database.stack),
      ) ?? {};
    if (stack === undefined) return;
    return { command: `db unlink ${path} ${stack}`, request: { params, body: { stack } }, stops: [`${stack}/*`, path] };
  }),
};
