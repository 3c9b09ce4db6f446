import Type from 'typebox';
import { Compile } from 'typebox/compile';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { App } from '../../../protocol/schemas/app.ts';
import { AppName, Name } from '../../../protocol/schemas/common.ts';
import { LastTick } from '../../../protocol/schemas/cron.ts';
import type { Run } from '../../../protocol/schemas/run.ts';
import { type Catalog, catalogViewOf } from '../../catalog/catalog.ts';
import { decodeJson, encodeJson, encodeRecords } from '../../catalog/record-body.ts';
import type { MeshView } from '../../hosts/mesh-view.ts';
import type { Transport } from '../../mesh/transport.ts';
import { lastTickMs } from '../core/cron/ticks.ts';
import { type CronKnowledge, type GrantedTick, isClaimWon, type Vote, voteOn, votersOf } from '../core/cron/votes.ts';
import { appRecords, runRecords } from '../records.ts';

const CALL_MS = 1_500;
/** Above this number of cron jobs, the vote that was cast longest ago is forgotten. */
const GRANTS_MAX = 20_000;

const Claim = Type.Object({
  group: Name,
  app: AppName,
  revision: Type.String({ maxLength: 128 }),
  lastTickMs: LastTick.properties.tickMs,
  tickMs: Type.Optional(LastTick.properties.tickMs),
});
type Claim = Type.Static<typeof Claim>;
const claimSchema = Compile(Claim);
const isVote = (value: unknown) => value === 'granted' || value === 'taken' || value === 'stale';

export interface TickClaimsDeps {
  readonly transport: Pick<Transport, 'hostId' | 'call' | 'handle'>;
  readonly catalog: Pick<Catalog, 'get' | 'list' | 'record'>;
  readonly view: Pick<MeshView, 'memberIds' | 'aliveIds' | 'conditions'>;
}

/**
 * Lets only one member fire a tick. The catalog alone cannot ensure that: a steward may be cut off without knowing it yet, or be
 * back from a partition with old records. So the steward first asks the members, and each of them grants a tick only once.
 */
export class TickClaims {
  readonly #deps: TickClaimsDeps;
  /** This member's last vote for each cron job, oldest first. */
  readonly #granted = new Map<string, GrantedTick>();

  constructor(deps: TickClaimsDeps) {
    this.#deps = deps;
    deps.transport.handle('cron.claim', async (from, body) =>
      encodeJson(
        this.#vote(
          from,
          decodeJson<Claim>(body, (value) => claimSchema.Check(value), 'tick claim'),
        ),
      ),
    );
  }

  /** Returns whether a majority confirms that this member is up to date, and grants it the tick if one is given. */
  async claim(app: App, tickMs: number | undefined, signal: AbortSignal): Promise<boolean> {
    const { transport } = this.#deps;
    const names = { group: app.group, app: app.name };
    const claim: Claim = { ...names, ...this.#knowledgeOf(names), ...(tickMs === undefined ? {} : { tickMs }) };
    const ownVote = () => this.#vote(transport.hostId, claim);
    return this.#poll(app, ownVote, async (hostId) => {
      const response = await transport.call(hostId, 'cron.claim', encodeJson(claim), { timeoutMs: CALL_MS, signal });
      return decodeJson<Vote>(response, isVote, 'tick vote');
    });
  }

  /**
   * Stores a run's record on a majority, and returns whether that succeeded. An attempt is stored this way before its container
   * starts. Otherwise the majority side of a new partition would see a run that still waits, and start it again.
   */
  async storeOnMajority({ group, app, id }: Run, signal: AbortSignal): Promise<boolean> {
    const { transport, catalog } = this.#deps;
    const job = catalog.get(appRecords.key(group, app))?.value;
    const record = catalog.record(runRecords.key(group, app, id));
    if (job === undefined || record === undefined) return false;
    return this.#poll(
      job,
      () => 'granted',
      async (hostId) => {
        await transport.call(hostId, 'catalog.store', encodeRecords([record]), { timeoutMs: CALL_MS, signal });
        return 'granted';
      },
    );
  }

  async #poll(app: App, ownVote: () => Vote, ask: (hostId: HostId) => Promise<Vote>): Promise<boolean> {
    const { transport, view } = this.#deps;
    const self = transport.hostId;
    const alive = view.aliveIds();
    const mesh = { self, alive, members: view.memberIds(), isIsolated: view.conditions().isolated };
    const voters = votersOf(appRecords.key(app.group, app.name), mesh, app.onHostLoss);
    if (voters === undefined || ownVote() !== 'granted') return false;
    const votes = new Map<HostId, Vote>([[self, 'granted']]);
    const collect = async (hostId: HostId): Promise<void> => {
      try {
        votes.set(hostId, await ask(hostId));
      } catch (error) {
        if (!(error instanceof ShoalError)) throw error;
      }
    };
    await Promise.all(voters.filter((hostId) => hostId !== self && alive.includes(hostId)).map(collect));
    return isClaimWon(self, voters, votes);
  }

  #vote(claimant: HostId, claim: Claim): Vote {
    const key = appRecords.key(claim.group, claim.app);
    const vote = voteOn({ ...claim, claimant }, this.#knowledgeOf(claim), this.#granted.get(key));
    if (vote !== 'granted' || claim.tickMs === undefined) return vote;
    this.#granted.delete(key);
    this.#granted.set(key, { tickMs: claim.tickMs, claimant });
    const [oldest] = this.#granted.keys();
    if (oldest !== undefined && this.#granted.size > GRANTS_MAX) this.#granted.delete(oldest);
    return vote;
  }

  #knowledgeOf({ group, app }: Pick<Claim, 'group' | 'app'>): CronKnowledge {
    const { catalog } = this.#deps;
    const revision = catalog.record(appRecords.key(group, app))?.hlc ?? '';
    return { revision, lastTickMs: lastTickMs(catalogViewOf(catalog), group, app) };
  }
}
