import assert from 'node:assert/strict';
import { SUPERVISOR_COMMAND } from '../../agent/data/databases/ha/core/specs.ts';
import { FIND_OBSTACLES, LEAVE_CLUSTER, MEASURE_DATA } from '../../agent/data/databases/ha/scripts.ts';
import type { EngineContainer, Exec } from '../../agent/foundation/docker/engine.ts';
import { labelKeys } from '../../agent/workloads/runtime/labels.ts';
import { verbatim } from '../../protocol/messages/message.ts';
import type { MemoryHost } from './memory-host.ts';
import type { MemoryMesh } from './memory-mesh.ts';

interface Replica {
  readonly host: MemoryHost;
  readonly engineId: string;
  /** The uid of its app. */
  readonly cluster: string;
  readonly number: number;
  readonly address: string | undefined;
  readonly files: Map<string, string>;
}

/** Imitates Patroni in every highly available database: it responds to the role checks, fails over, and copies the primary's files. */
export class FakePatroni {
  /** What the check of a single server prints. */
  obstacles = '';
  /** While it is set, no replica has a role. */
  isBroken = false;
  /** While it is set, only the primary has a role, as while the standbys copy its data. */
  isCloning = false;
  /** While it is set, the copies of the standbys do not grow. */
  isStalled = false;
  /** While it is set, the commands of the supervisor fail in all replicas but the first. */
  areStandbysFrozen = false;
  /** The hosts whose replicas count as unreachable, besides those whose agent is not running. */
  readonly lost = new Set<MemoryHost>();
  readonly #mesh: MemoryMesh;
  /** By `Replica.cluster`. */
  readonly #states = new Map<string, { primary: number; isPinned?: boolean }>();

  constructor(mesh: MemoryMesh) {
    this.#mesh = mesh;
    const probe = mesh.prober.probe.bind(mesh.prober);
    mesh.prober.probe = async (target, ...rest) => {
      if (target.port !== 8008) return probe(target, ...rest);
      const replica = this.replicas.find(({ address }) => address === target.address);
      const { primary } = this.rolesOf(replica?.cluster);
      const isPrimary = primary?.address === target.address;
      const check = JSON.stringify(target);
      const hasRole = check.includes('/primary')
        ? isPrimary
        : check.includes('/sync')
          ? primary !== undefined && !isPrimary
          : !isPrimary;
      const isWorking = replica !== undefined && !this.isBroken && (isPrimary || !this.isCloning);
      return { isHealthy: isWorking && hasRole, detail: verbatim('') };
    };
    for (const host of mesh.hosts) this.imitate(host);
  }

  get replicas(): Replica[] {
    return this.#mesh.running
      .filter((host) => !this.lost.has(host))
      .flatMap((host) =>
        host.engine.containers.flatMap(({ engineId, state, labels, volumes = {} }) => {
          const names = Object.values(volumes);
          const files = host.engine.volumes.get(names.find((name) => !name.includes('-etcd')) ?? '')?.files;
          // The pause of a backup is much shorter than the lease of a primary.
          const isUp = state === 'running' || state === 'paused';
          if (!isUp || !files || !names.some((name) => name.includes('-etcd'))) return [];
          const [cluster = '', address] = [labels[labelKeys.appUid], labels[labelKeys.address]];
          return { host, engineId, cluster, address, files, number: Number(labels[labelKeys.replica]) };
        }),
      );
  }

  /** Elects and replicates. Without two replicas, there is no primary. */
  rolesOf(cluster = this.replicas[0]?.cluster ?? ''): { primary?: Replica; sync?: Replica | undefined } {
    const replicas = this.replicas.filter((each) => each.cluster === cluster);
    const state = this.#states.get(cluster);
    // Patroni promotes no standby that lacks a commit.
    const sizeOf = ({ files }: Replica) => files.get('rows')?.length ?? 0;
    const [newest] = replicas.toSorted((a, b) => sizeOf(b) - sizeOf(a));
    const primary =
      replicas.find(({ number }) => number === (state?.primary ?? 0)) ??
      (state && !state.isPinned ? newest : undefined);
    if (this.isBroken || replicas.length < 2 || primary === undefined) return {};
    this.#states.set(cluster, { ...state, primary: primary.number });
    const standbys = replicas.filter((each) => each !== primary);
    for (const { files } of standbys) for (const [name, text] of primary.files) files.set(name, text);
    return { primary, sync: standbys[0] };
  }

  /** Makes a write in a container, and replicates it. Returns false in a replica that is not the primary. */
  commit(host: MemoryHost, { engineId, labels, volumes = {} }: EngineContainer, write: () => void): boolean {
    const isReplica = Object.values(volumes).some((name) => name.includes('-etcd'));
    const { primary } = isReplica ? this.rolesOf(labels[labelKeys.appUid]) : {};
    if (isReplica && (primary?.host !== host || primary.engineId !== engineId)) return false;
    write();
    if (primary) this.rolesOf(primary.cluster);
    return true;
  }

  switchOver(cluster?: string): void {
    const { sync } = this.rolesOf(cluster);
    if (sync) this.#states.set(sync.cluster, { primary: sync.number });
  }

  /** Call it for a host that is added later. */
  imitate(host: MemoryHost): void {
    const { engine } = host;
    const [exec, createVolume] = [engine.exec.bind(engine), engine.createVolume.bind(engine)];
    const pull = engine.pull.bind(engine);
    engine.pull = (image, onProgress, signal) =>
      image.includes('-ha@') ? engine.importImage(image, new Uint8Array(), signal) : pull(image, onProgress, signal);
    engine.createVolume = (request, signal) => {
      // A new cluster starts from the first replica.
      for (const cluster of request.name.includes('-etcd') ? this.#states.keys() : [])
        if (this.replicas.every((each) => each.cluster !== cluster)) this.#states.delete(cluster);
      return createVolume(request, signal);
    };
    engine.exec = async (engineId, request, signal) => {
      const [, script, argument] = request.command;
      if (argument === FIND_OBSTACLES[2]) return ended(0, this.obstacles);
      if (argument === LEAVE_CLUSTER[2]) return ended(0);
      if (argument === MEASURE_DATA[2]) return ended(0, `${this.isStalled ? 0 : this.#mesh.clock.monotonicMs()}\n`);
      if (script !== SUPERVISOR_COMMAND[1]) return exec(engineId, request, signal);
      assert(argument === 'position' || argument === 'pin', `the fake Patroni does not know ${argument}`);
      const replica = this.replicas.find((each) => each.host === host && each.engineId === engineId);
      if (this.areStandbysFrozen && replica?.number !== 0) return ended(1);
      if (argument === 'position')
        return replica?.files.size ? ended(0, `1 ${replica.files.get('rows')?.length ?? 0}`) : ended(0, 'empty');
      if (!replica || this.rolesOf(replica.cluster).primary?.number !== replica.number) return ended(1);
      if (argument === 'pin') this.#states.set(replica.cluster, { primary: replica.number, isPinned: true });
      return ended(0);
    };
  }
}

function ended(exitCode: number, text = ''): Exec {
  async function* output() {
    if (text !== '') yield { stream: 'stdout' as const, bytes: Buffer.from(text) };
  }
  const nothing = async () => {};
  return {
    id: 'exec',
    output: output(),
    write: nothing,
    endInput() {},
    resize: nothing,
    kill: nothing,
    exitCode: async () => exitCode,
  };
}
