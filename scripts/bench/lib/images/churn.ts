import { type Image, imageOf, randomLayer } from '../../../../test/framework/random-image.ts';
import type { RegistryClient } from '../../../../test/framework/registry-client.ts';
import type { Upstream } from '../../../../test/framework/upstream.ts';
import { waitFor } from '../../../../test/framework/wait.ts';

const REPOSITORIES = 4;
/** Number of pushed images that exist at any time. The same number of upstream images is kept. */
const KEPT = 6;
const BYTES = 2_000_000;
const LAYERS = 3;
const TAG = 'now';

interface Kept {
  readonly repository: string;
  readonly image: Image;
}

/** Counts of completed actions. */
export interface Churned {
  pushes: number;
  pulls: number;
  deletes: number;
  pulledBytes: number;
  /** Pulls through a host that had not yet learned about an image just pushed to another host. */
  late: number;
}

/**
 * Generates pushes, pulls and deletes through all hosts in turn. Each image shares a layer with the previous one, so that deleted
 * images have layers that are still in use. Each image has its own tag, because untagged images are garbage-collected.
 */
export class Churn {
  readonly done: Churned = { pushes: 0, pulls: 0, deletes: 0, pulledBytes: 0, late: 0 };
  /** How long each took, in milliseconds. */
  readonly times = { push: [] as number[], pull: [] as number[], fromUpstream: [] as number[] };
  readonly #nodes: readonly RegistryClient[];
  readonly #upstream: Upstream;
  readonly #kept: Kept[] = [];
  readonly #keptFromUpstream: Kept[] = [];
  #turn = 0;

  constructor(nodes: readonly RegistryClient[], upstream: Upstream) {
    this.#nodes = nodes;
    this.#upstream = upstream;
  }

  /** Pushes one image and pulls it on the other hosts, pulls one upstream image on all hosts, and deletes the oldest of each kind. */
  async turn(): Promise<void> {
    const turn = this.#turn++;
    const [own, ...others] = this.#nodes.map((_, index) => this.#node(turn + index));
    const repository = `soak/r${turn % REPOSITORIES}`;
    const shared = this.#kept.at(-1)?.image.layers.at(-1) ?? randomLayer('shared', BYTES);
    const fresh = Array.from({ length: LAYERS }, (_, index) => randomLayer(`soak-${turn}-${index}`, BYTES));
    const image = imageOf([shared, ...fresh]);
    await timed(this.times.push, async () => own?.push(repository, `t${turn}`, image));
    this.done.pushes++;
    this.#kept.push({ repository, image });
    await Promise.all(others.map((node) => this.#pullNew(node, repository, image.manifest.digest)));
    await this.#fromUpstream(turn);
    for (const kept of [this.#kept, this.#keptFromUpstream])
      if (kept.length > KEPT) await this.#deleteOldest(turn, kept);
  }

  async #fromUpstream(turn: number): Promise<void> {
    const repository = `soak/u${turn}`;
    const image = imageOf([randomLayer(repository, BYTES)]);
    await this.#upstream.client.push(repository, TAG, image);
    const name = `${this.#upstream.host}/${repository}`;
    await Promise.all(this.#nodes.map((node) => timed(this.times.fromUpstream, () => this.#pull(node, name, TAG))));
    this.#keptFromUpstream.push({ repository: name, image });
  }

  async #deleteOldest(turn: number, kept: Kept[]): Promise<void> {
    const oldest = kept.shift();
    if (oldest === undefined) return;
    await this.#node(turn + 1).delete(oldest.repository, oldest.image.manifest.digest);
    this.done.deletes++;
  }

  /** Pulls an image that was just pushed through another host, waiting first if this host does not know it yet. */
  async #pullNew(node: RegistryClient, repository: string, digest: string): Promise<void> {
    const isKnown = () => node.has(repository, digest);
    if (!(await isKnown())) {
      this.done.late++;
      await waitFor(`${digest} to be known everywhere`, isKnown);
    }
    await timed(this.times.pull, () => this.#pull(node, repository, digest));
  }

  async #pull(node: RegistryClient, repository: string, reference: string): Promise<void> {
    const { blobs } = await node.pull(repository, reference);
    this.done.pulls++;
    for (const bytes of blobs.values()) this.done.pulledBytes += bytes;
  }

  #node(index: number): RegistryClient {
    const node = this.#nodes[index % this.#nodes.length];
    if (node === undefined) throw new Error('there is no node');
    return node;
  }
}

async function timed(times: number[], work: () => Promise<unknown>): Promise<void> {
  const startMs = performance.now();
  await work();
  times.push(performance.now() - startMs);
}
