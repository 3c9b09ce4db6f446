import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { HostIdSchema } from '../../../../protocol/schemas/foundation/common.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { validatorOf } from '../../../foundation/lib/validator-of.ts';
import { decodeJson, encodeJson } from '../../../foundation/mesh/codec/json.ts';
import type { Store } from '../../../foundation/mesh/store.ts';
import type { GrantedTick } from '../core/cron/votes.ts';

const PREFIX = 'cron-vote/';
/** A vote binds for minutes. One that is this far from now is for a deleted job, or from a wrong clock that would block later ticks. */
const KEEP_MS = 24 * 3_600_000;
/** Above this number of cron jobs, the vote that was cast longest ago is forgotten. */
const GRANTS_MAX = 20_000;

const StoredGrant = Type.Object({ tickMs: Type.Number(), candidate: HostIdSchema });

/** Keeps this member's last vote for each cron job on its disk, so that it cannot grant a tick again after a restart. */
export class GrantedTicks {
  readonly #store: Store;
  readonly #clock: Clock;
  /** By the key of the cron job, oldest first. */
  readonly #grants = new Map<string, GrantedTick>();
  /** Keys that the next write deletes from the disk. */
  readonly #forgotten = new Set<string>();
  #loading: Promise<void> | undefined;

  constructor({ store, clock }: { readonly store: Store; readonly clock: Clock }) {
    this.#store = store;
    this.#clock = clock;
  }

  /** Reads the votes of earlier agents, once. Call it before `get`: a request for a vote can arrive while the agent starts. */
  load(): Promise<void> {
    this.#loading ??= this.#read().catch((error: unknown) => {
      this.#loading = undefined;
      throw error;
    });
    return this.#loading;
  }

  get(key: string): GrantedTick | undefined {
    return this.#grants.get(key);
  }

  /** Records a vote, which `get` returns at once. Resolves to whether it is on disk. */
  async set(key: string, grant: GrantedTick): Promise<boolean> {
    this.#grants.delete(key);
    this.#grants.set(key, grant);
    const [oldest = ''] = this.#grants.keys();
    if (this.#grants.size > GRANTS_MAX && this.#grants.delete(oldest)) this.#forgotten.add(oldest);
    const deletions = [...this.#forgotten].map((each) => ({ type: 'del' as const, key: PREFIX + each }));
    this.#forgotten.clear();
    try {
      await this.#store.write([...deletions, { type: 'put', key: PREFIX + key, value: encodeJson(grant) }]);
      return true;
    } catch (error) {
      if (error instanceof ShoalError) return false;
      throw error;
    }
  }

  async #read(): Promise<void> {
    for await (const [storeKey, value] of this.#store.entries(PREFIX)) {
      const key = storeKey.slice(PREFIX.length);
      const grant = decodeJson<GrantedTick>(value, (each) => validatorOf(StoredGrant).Check(each), storeKey);
      if (Math.abs(this.#clock.nowMs() - grant.tickMs) < KEEP_MS) this.#grants.set(key, grant);
      else this.#forgotten.add(key);
    }
  }
}
