import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Log } from '../lib/log.ts';
import type { Calls } from '../mesh/calls.ts';
import type { CatalogRecord } from '../mesh/core/records/record.ts';
import { defineCall, noBody } from '../mesh/define-call.ts';
import type { Catalog } from './catalog.ts';
import { CatalogRecords } from './record-body.ts';

/** How many members must have a write on disk before it is acknowledged. A member that is alone acknowledges with one copy. */
const WRITE_COPIES = 2;
const ATTEMPTS_MAX = 4;

/** Stores records on a member's disk. */
export const storeCall = defineCall('catalog.store', {
  request: CatalogRecords,
  response: noBody,
  timeoutMs: 1_500,
  transfers: 1,
});

export interface ReplicatorDeps {
  readonly calls: Calls;
  readonly catalog: Pick<Catalog, 'commit'>;
  /** Returns the other live members, starting with the preferred one for the second copy. */
  readonly others: () => readonly HostId[];
  readonly log: Log;
}

/** Adjusts which copies count towards replication. */
export interface CommitOptions {
  /** Copies that another member will store anyway, namely the member that forwarded the request. */
  readonly copiesElsewhere?: number;
  /** A member whose copy does not count, because it is being evicted. */
  readonly except?: HostId | undefined;
}

/** Writes records to the disks of two members before the write is acknowledged. */
export class Replicator {
  readonly #deps: ReplicatorDeps;

  constructor(deps: ReplicatorDeps) {
    this.#deps = deps;
    deps.calls.serve(storeCall, (records) => deps.catalog.commit(records));
  }

  /**
   * Stores the records on another member first and then locally, so a failure leaves the local catalog unchanged. If the local
   * disk fails, other members store all copies: a full disk on the steward must not block requests to other members.
   *
   * @throws ShoalError not-replicated if other members are alive but none stored the records; not-stored if the local disk
   * failed and too few other members stored them
   */
  async commit(records: readonly CatalogRecord[], { copiesElsewhere = 0, except }: CommitOptions = {}): Promise<void> {
    if (records.length === 0) return;
    if (1 + copiesElsewhere < WRITE_COPIES) await this.#storeOnAnother(records, except);
    await this.commitLocally(records, except);
  }

  /** Stores the records on this member, or on two others if its disk fails. @throws ShoalError not-stored */
  async commitLocally(records: readonly CatalogRecord[], except?: HostId): Promise<void> {
    try {
      await this.#deps.catalog.commit(records);
    } catch (error) {
      const isOwnDisk = error instanceof ShoalError && error.code === 'not-stored';
      // Store all copies again. The forwarding member may be one of the targets, and must not be counted twice.
      if (!isOwnDisk || (await this.#storeOnOthers(records, except, WRITE_COPIES)).stored < WRITE_COPIES) throw error;
    }
  }

  async #storeOnAnother(records: readonly CatalogRecord[], except: HostId | undefined): Promise<void> {
    const hadOthers = this.#alive(except).length > 0;
    const { stored, cause } = await this.#storeOnOthers(records, except, 1);
    // One copy is enough if this member was alone, or if the last other member died during the call.
    if (stored > 0 || !hadOthers || this.#alive(except).length === 0) return;
    throw new ShoalError('not-replicated', msg('catalog.not-replicated'), { cause });
  }

  async #storeOnOthers(
    records: readonly CatalogRecord[],
    except: HostId | undefined,
    wanted: number,
  ): Promise<{ readonly stored: number; readonly cause: unknown }> {
    const { calls, log } = this.#deps;
    let stored = 0;
    let cause: unknown;
    for (const hostId of this.#alive(except).slice(0, ATTEMPTS_MAX)) {
      if (stored === wanted) break;
      try {
        await calls.call(hostId, storeCall, records);
        stored += 1;
      } catch (error) {
        cause = error;
        log.debug({ hostId, error }, 'cannot replicate catalog records to a member');
      }
    }
    return { stored, cause };
  }

  #alive(except: HostId | undefined): readonly HostId[] {
    return this.#deps.others().filter((hostId) => hostId !== except);
  }
}
