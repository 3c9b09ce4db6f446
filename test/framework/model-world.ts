import { createHash } from 'node:crypto';
import { commandTable, recordKinds } from '../../agent/daemon/modules.ts';
import type { Actor } from '../../agent/foundation/catalog/core/permission.ts';
import type { RecordKey } from '../../agent/foundation/catalog/core/record-kind.ts';
import type {
  Accepted,
  CatalogView,
  DecideContext,
  Verdict,
  Write,
} from '../../agent/foundation/catalog/core/verdict.ts';
import { createRecordValidator } from '../../agent/foundation/catalog/record-validator.ts';
import { operationRecords } from '../../agent/foundation/catalog/records.ts';
import { appRecords } from '../../agent/workloads/apps/records.ts';
import type { HostId } from '../../protocol/ids.ts';
import type { Command } from '../../protocol/schemas/commands.ts';
import type { VersionSpec } from '../../protocol/schemas/workloads/version.ts';
import { extrasOf } from '../../protocol/workloads/extra-containers.ts';

const hostIds = ['a', 'b', 'c'].map((tail) => `12D3KooWhost${'1'.repeat(30)}${tail}` as HostId);
export const [hostA, hostB, hostC] = hostIds as [HostId, HostId, HostId];

/** An in-memory catalog that decides and applies commands. Without a clock, time advances by one second per command. */
export class World implements CatalogView {
  readonly records = new Map<string, object>();
  #nowMs = Date.parse('2030-01-01T00:00:00Z');
  readonly #clock: (() => number) | undefined;
  #seed = 1;

  constructor(clock?: () => number) {
    this.#clock = clock;
  }

  get<T>(key: string): T | undefined {
    return structuredClone(this.records.get(key)) as T | undefined;
  }

  list<T>(prefix: string): readonly { readonly key: RecordKey<T>; readonly value: T }[] {
    return [...this.records.keys()]
      .filter((key) => key.startsWith(prefix))
      .sort()
      .map((key) => ({ key: key as RecordKey<T>, value: this.get<T>(key) as T }));
  }

  listReadable<T>(prefix: string) {
    return this.list<T>(prefix);
  }

  context(): DecideContext {
    this.#nowMs = this.#clock?.() ?? this.#nowMs + 1_000;
    return {
      nowMs: this.#nowMs,
      rng: () => this.#random(),
      actor: { id: 'tk_admin', role: 'admin' },
      acceptedBy: hostA,
      hash: (content) => createHash('sha256').update(content).digest('hex'),
      tokenSecretHash: 'f'.repeat(64),
    };
  }

  /** The Park-Miller generator, so that every run has the same ids. */
  #random(): number {
    this.#seed = (this.#seed * 16_807) % 2_147_483_647;
    return this.#seed / 2_147_483_647;
  }

  /** Decides a command without applying its writes. By default, a mesh admin sends it. */
  ask(command: Command, actor?: Actor): Verdict {
    return commandTable.decide(command, this, { ...this.context(), ...(actor && { actor }) });
  }

  /** Decides a command and applies its writes. */
  try(command: Command, actor?: Actor): Verdict {
    const verdict = this.ask(command, actor);
    if (verdict.ok) this.apply(verdict.writes);
    return verdict;
  }

  /** Like `try`, but throws if the command is refused. */
  do(command: Command, actor?: Actor): Accepted {
    const verdict = this.try(command, actor);
    if (!verdict.ok) throw new Error(`${command.kind} was refused: ${verdict.code} ${verdict.detail}`);
    return verdict;
  }

  apply(writes: readonly Write[]): void {
    for (const { key, value } of writes) {
      if (value === undefined) this.records.delete(key);
      else this.records.set(key, value);
    }
  }

  /** Changes a record as a controller would. */
  change<T extends object>(key: string, change: Partial<T>): void {
    const before = this.records.get(key);
    if (before === undefined) throw new Error(`no record ${key}`);
    this.records.set(key, { ...before, ...change });
  }
}

/**
 * Creates a world with three members and the stack `web`, whose apps default to 64 MiB.
 *
 * @param clock returns milliseconds since the epoch
 */
export function newWorld(clock?: () => number): World {
  const world = new World(clock);
  for (const [index, hostId] of hostIds.entries()) {
    const member = {
      hostId,
      name: `h${index + 1}`,
      addresses: [],
      joinedAt: '2030-01-01T00:00:00.000Z',
      joinedWith: 'init',
    };
    world.apply([{ key: `members/${hostId}`, value: member }]);
  }
  world.do({ kind: 'stack.put', stack: 'web', defaultMemoryBytes: 64 * 1024 * 1024 });
  return world;
}

/** Returns why the catalog would reject a value under a key, or undefined. */
export const validateRecord = createRecordValidator(recordKinds);

/** Returns the mesh admin of a world, who approves these needs. */
export const approving = (...approvedNeeds: string[]): Actor => ({ id: 'tk_admin', role: 'admin', approvedNeeds });

/** Returns the digests with which all containers of a spec run public images, which every team may use. */
export function publicImagesOf(spec: Partial<VersionSpec> = {}) {
  const resolvedImage = `docker.io/library/nginx@sha256:${'0'.repeat(64)}`;
  const extras = extrasOf(spec).map(({ name }) => [name, resolvedImage] as const);
  return { resolvedImage, ...(extras.length > 0 && { extraImages: Object.fromEntries(extras) }) };
}

/** Ends all operations of apps as their controllers would if they succeeded. */
export function finishOperations(world: World): void {
  const view: CatalogView = world;
  for (const { key } of view.list(operationRecords.prefix())) world.change(key, { state: 'succeeded' });
  for (const { key, value } of view.list(appRecords.prefix())) {
    const deployments = value.deployments.map(({ rollout: _, reached = [], ...deployment }) => ({
      ...deployment,
      reached: [...reached, deployment.version],
    }));
    world.change(key, { deployments });
  }
}
