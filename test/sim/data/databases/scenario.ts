import { randomBytes } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect } from 'vitest';
import type { Exec } from '../../../../agent/foundation/docker/engine.ts';
import { stewardKeyOf } from '../../../../agent/storage/volumes/records.ts';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { DatabaseRequest } from '../../../../protocol/schemas/data/database.ts';
import { isSequential } from '../../../../protocol/schemas/foundation/operation.ts';
import type { StepName } from '../../../../protocol/schemas/foundation/operation-step.ts';
import { answerRoutine } from '../../../framework/database-execs.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, onMesh } from '../../framework/agent-scenario.ts';

export const onDb = { stack: 'team', database: 'db' };
export const context = { actor: { id: 'admin', role: 'admin' }, signal: new AbortController().signal } as const;
/** The images that the engines can pull. Teams cannot use local ones. */
export const pullable: string[] = [];
const noise = randomBytes(64 * 1_024);
const localImages = [
  'postgres:17',
  'postgres:17.2',
  'postgres:18',
  'mariadb:11.8',
  'redis:8',
  'valkey/valkey:9',
  'mongo:8.0',
];

/** Simulated servers, whose data is the file `rows` of their volume. A dump is that text, and a load fails at the word `bad`. */
export class Databases {
  readonly mesh: MemoryMesh;
  /** How long a load takes after its input has ended. */
  loadMs = 3_000;
  /** What a load says about the server's databases. */
  report = '';
  isDumpFailing = false;
  /** While it is set, a dump never ends, and this counts its bytes. */
  endlessBytes: number | undefined;
  /** Makes the database's own app unhealthy on the Docker volumes that have this in their name. */
  failingVolume = '';
  readonly #isolated = new Set<string>();

  constructor(mesh: MemoryMesh) {
    this.mesh = mesh;
    for (const host of mesh.hosts) this.#imitate(host);
  }

  #imitate(host: MemoryHost): void {
    const { engine } = host;
    const create = engine.create.bind(engine);
    engine.create = async (request, signal) => {
      const isFailing =
        this.failingVolume !== '' &&
        request.labels[labelKeys.app] === 'db' &&
        JSON.stringify(request).includes(this.failingVolume);
      const health = { command: ['true'], intervalMs: 500, timeoutMs: 500, retries: 3, startPeriodMs: 0 };
      const engineId = await create(
        { ...request, health, command: isFailing ? ['sh', '-c', 'exit 1'] : ['sleep', '100000000'] },
        signal,
      );
      if (request.network === 'none') this.#isolated.add(`${host.name} ${engineId}`);
      return engineId;
    };
    engine.exec = async (engineId, { command }) =>
      answerRoutine({ command }, (password) => filesOf(host, engineId).set('password', password)) ??
      this.#exec(filesOf(host, engineId), command.join().includes('exec pg_dumpall'));
  }

  #exec(files: Map<string, string>, isDump: boolean): Exec {
    const exit = Promise.withResolvers<number>();
    const rows = files.get('rows') ?? '';
    if (isDump) exit.resolve(this.isDumpFailing ? 1 : 0);
    const more = () => {
      if (this.endlessBytes !== undefined) this.endlessBytes += noise.length;
      return this.endlessBytes !== undefined;
    };
    const { report } = this;
    async function* output() {
      while (isDump && more()) yield { stream: 'stdout' as const, bytes: noise };
      if (isDump) yield { stream: 'stdout' as const, bytes: Buffer.from(rows) };
      else if (report) yield { stream: 'stdout' as const, bytes: Buffer.from(report) };
      if ((await exit.promise) === 1) yield { stream: 'stderr' as const, bytes: Buffer.from('ERROR: syntax error') };
    }
    return {
      id: 'exec',
      output: output(),
      write: async (bytes) => void files.set('rows', `${files.get('rows') ?? ''}${Buffer.from(bytes)}`),
      endInput: () =>
        void this.mesh.clock.after(this.loadMs, () => exit.resolve(files.get('rows')?.includes('bad') ? 1 : 0)),
      resize: async () => {},
      exitCode: () => exit.promise,
      kill: async () => exit.resolve(129),
    };
  }

  get api() {
    return this.mesh.host(this.other).platform.databases;
  }

  get steward(): number {
    return this.mesh.stewardOf(stewardKeyOf('team'), this.mesh.hosts);
  }

  /** A member that is not the steward. */
  get other(): number {
    return (this.steward % this.mesh.hosts.length) + 1;
  }

  get record() {
    return this.api.get('team', 'db');
  }

  /** The running servers that have a network, and so can get writes from clients. */
  get servers() {
    return this.mesh.hosts.flatMap((host) =>
      host.engine.containers
        .filter(({ state, engineId }) => state === 'running' && !this.#isolated.has(`${host.name} ${engineId}`))
        .map(({ engineId, image }) => ({ image, files: filesOf(host, engineId) })),
    );
  }

  get rows(): string | undefined {
    return this.servers[0]?.files.get('rows');
  }

  async create(request: Partial<DatabaseRequest> = { version: '17' }): Promise<void> {
    const creating = this.api.create('team', { name: 'db', engine: 'postgres', ...request }, context);
    const { operationId = '' } = await this.mesh.settle(creating);
    expect((await this.finished(operationId)).problem).toBeUndefined();
  }

  async finished(id: string) {
    const operation = await this.mesh.finished(this.other, id, 180_000);
    await this.mesh.advance(500);
    return operation;
  }

  /** Advances time until a step with this verb has started. */
  reaches(id: string, verb: StepName) {
    return this.mesh.until(`the step ${verb}`, () => {
      const operation = this.mesh.host(this.other).platform.operation(id);
      return (
        operation !== undefined && isSequential(operation) && operation.steps.some(({ name }) => name.startsWith(verb))
      );
    });
  }

  async upgrade(): Promise<OperationId> {
    const command = await this.mesh.settle(this.api.upgradeCommand('team', 'db', { version: '18' }, context));
    return (await begin(this.mesh, this.other, command)) as OperationId;
  }

  async import(file: AsyncIterable<Uint8Array> | undefined): Promise<string> {
    const id = await begin(this.mesh, this.other, { kind: 'database.import', ...onDb });
    await this.reaches(id, 'load-dump');
    await this.mesh.advance(500);
    if (file !== undefined) this.api.upload('team', 'db', id, file, context).catch(() => {});
    return id;
  }

  async dump(): Promise<string> {
    const read = async () => Buffer.concat(await Array.fromAsync(await this.api.dump('team', 'db', context)));
    return gunzipSync(await this.mesh.settle(read())).toString();
  }

  /** Lets a client commit a row every 50 ms whenever it reaches a server. Returns a check that all of them are there. */
  insertRows(): () => void {
    let rows = '';
    this.mesh.clock.every(50, () => {
      for (const { files } of this.servers) {
        rows += 'x';
        files.set('rows', `${files.get('rows') ?? ''}x`);
      }
    });
    return () => expect([this.servers.length, this.rows]).toEqual([1, rows]);
  }

  /** Makes an old copy current, by default the oldest. */
  async switchBack(id = this.record?.oldCopies[0]?.id ?? ''): Promise<void> {
    const command = { kind: 'volume.switch', stack: 'team', volume: 'db-data-1', copy: id } as const;
    expect((await this.finished(await begin(this.mesh, this.other, command))).problem).toBeUndefined();
  }

  /** Checks that only the database's own app and these volumes exist. */
  expectOnly(...volumes: string[]): void {
    const { platform } = this.mesh.host(this.other);
    expect(platform.apps('team').map(({ item }) => item.name)).toEqual(['db']);
    expect(platform.volumes.list('team').map(({ name }) => name)).toEqual(volumes);
  }
}

function filesOf({ engine }: MemoryHost, engineId: string): Map<string, string> {
  const [volume = ''] = Object.values(engine.containers.find((each) => each.engineId === engineId)?.volumes ?? {});
  return engine.volumes.get(volume)?.files ?? new Map();
}

export async function* gzipped(text: string, cutBytes = 0) {
  const bytes = gzipSync(text);
  yield bytes.subarray(0, bytes.length - cutBytes);
}

/** Runs a scenario on three hosts with the database `team/db` on PostgreSQL 17. */
export const withDatabase = (play: (db: Databases, mesh: MemoryMesh) => Promise<void>) => () =>
  onMesh({ hosts: 3, latencyMs: 2, localImages, registry: pullable }, async (mesh) => {
    const db = new Databases(mesh);
    await db.create();
    await play(db, mesh);
  });
