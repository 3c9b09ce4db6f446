import type { ApiRequest, ApiResponse, CallRoute } from '../../protocol/api-client.ts';
import { Ledger } from './checks/ledger.ts';
import { OperationWatch } from './checks/operations.ts';
import { ReplicaStateWatch } from './checks/replica-states.ts';
import { RightsWatch } from './checks/rights.ts';
import { TokenWatch } from './checks/tokens.ts';
import { WaitWatch } from './checks/waits.ts';
import { Client, isAccepted } from './client.ts';
import { Dice } from './dice.ts';
import type { Kinds } from './intent/carry-over.ts';
import { IntentWatch } from './intent/intent-watch.ts';
import type { Journal } from './journal.ts';
import { hostsOf, type Layout, membersOf } from './layout.ts';
import { MeshState } from './mesh-state.ts';
import { Permits } from './permits.ts';
import type { UserName } from './users.ts';
import type { World } from './world.ts';

const POLL_MS = 1_000;
/** A known failure is not worth a long wait. */
const KNOWN_DEADLINE_MS = 40_000;

/** Something that is wrong now, but may still come right. */
export interface Doubt {
  /** Tells causes apart, without names or IDs. */
  readonly kind: string;
  readonly detail: string;
}

/** What the users, the faults and the checks of one run share. */
export class Run {
  readonly world: World;
  readonly layout: Layout;
  readonly journal: Journal;
  readonly dice: Dice;
  readonly mesh = new MeshState(this);
  readonly permits = new Permits();
  readonly ledger = new Ledger(this);
  readonly operations = new OperationWatch(this);
  readonly waits = new WaitWatch(this);
  readonly rights = new RightsWatch(this);
  readonly replicaStates = new ReplicaStateWatch(this);
  readonly issuedTokens = new TokenWatch(this);
  readonly intent = new IntentWatch(this);
  readonly tokens = new Map<UserName, string>();
  /** The secret of each webhook, by its path. */
  readonly webhookSecrets = new Map<string, string>();
  /** The latest commit on the branch of each repository, by its URL. */
  readonly heads = new Map<string, string>();
  /** The files of that commit, by the name of the repository. */
  readonly headFiles = new Map<string, Readonly<Record<string, string>>>();
  /** The files of each commit on such a branch. */
  readonly commits = new Map<string, Readonly<Record<string, string>>>();
  /** The export of the healed mesh with values, and the kinds of records that each stack had then. */
  exported: { readonly text: string; readonly kinds: ReadonlyMap<string, Kinds> } | undefined;
  /** The numbers of the pull requests that are open. */
  readonly pullRequests = new Set<number>();
  /** The stacks that a user has tried to rename. See `stack-names.ts`. */
  readonly renamed = new Set<string>();
  /** The hosts that have a fault. Each has one at a time. */
  readonly faulty = new Set<string>();
  /** The newcomers that have begun to join, and those that serve as members. */
  readonly joining = new Set<string>();
  readonly joined = new Set<string>();
  /** The hosts that are gone for good. */
  readonly lost = new Set<string>();
  /** What steps have begun without waiting for it, such as a join. The fault phase lasts until it has ended. */
  readonly background: Promise<unknown>[] = [];
  /** Stretches the periods of the watchers during a long wait, in which they would take most of the CPU time. */
  slowness = 1;
  #turns = 0;

  constructor(world: World, layout: Layout, journal: Journal) {
    this.world = world;
    this.layout = layout;
    this.journal = journal;
    this.dice = new Dice(String(layout.seed));
    this.tokens.set('admin', world.adminToken);
    journal.secrets.add(world.adminToken);
  }

  get hosts(): readonly string[] {
    return [...hostsOf(this.layout), ...this.joined].filter((host) => !this.lost.has(host));
  }

  get members(): readonly string[] {
    return [...membersOf(this.layout), ...this.joined].filter((host) => !this.lost.has(host));
  }

  client(user: UserName, host: string): Client {
    return new Client(this, user, host);
  }

  /** Returns the mesh admin's connection to the next member in turn, if possible to one without a fault. */
  admin(): Client {
    const well = this.members.filter((host) => !this.faulty.has(host));
    return this.client('admin', well[this.#turns++ % well.length] ?? 'h1');
  }

  /** Commits to the branch `main` of a repository, and returns the commit's tag. Only their ancestry orders the tags. */
  commit(repository: string, files: Readonly<Record<string, string>>): string {
    const commit = this.world.commit(repository, files);
    const tag = `v${commit.slice(0, 7)}`;
    this.world.tag(repository, tag, commit);
    this.commits.set(commit, files);
    this.headFiles.set(repository, files);
    this.heads.set(this.world.gitUrlOf(repository), commit);
    return tag;
  }

  /** Sends a request that prepares the run, through h1. @throws Error if it fails */
  async require<N extends CallRoute>(name: N, request: ApiRequest<N>): Promise<ApiResponse<N>> {
    const reply = await this.client('admin', 'h1').send(name, request);
    if (!isAccepted(reply)) throw new Error(`${name}: ${reply.status} ${reply.problem?.detail}`);
    return reply.body as ApiResponse<N>;
  }

  /** Waits until a check has no doubt, and returns true. At the deadline, its doubt is a failure of the invariant. */
  async eventually(
    invariant: string,
    deadlineMs: number,
    check: () => Promise<Doubt | undefined> | Doubt | undefined,
  ): Promise<boolean> {
    const startMs = this.world.nowMs();
    using _ = { [Symbol.dispose]: () => void Object.assign(this, { slowness: 1 }) };
    for (;;) {
      const doubt = await check();
      if (doubt === undefined) return true;
      const waitedMs = this.world.nowMs() - startMs;
      const isKnown = this.journal.isKnown(`${invariant}: ${doubt.kind}`);
      if (waitedMs >= (isKnown ? Math.min(deadlineMs, KNOWN_DEADLINE_MS) : deadlineMs)) {
        this.journal.fail(invariant, doubt.kind, doubt.detail);
        return false;
      }
      if (this.journal.phase !== 'faults') this.slowness = Math.max(1, waitedMs / 20_000);
      await this.world.sleep(Math.max(POLL_MS, waitedMs / 8));
    }
  }
}
