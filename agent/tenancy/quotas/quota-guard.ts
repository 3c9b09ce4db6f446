import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { teamRecords } from '../../foundation/access/records.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { overlay } from '../../foundation/catalog/core/overlay.ts';
import type { AnyRecordKind } from '../../foundation/catalog/core/record-kind.ts';
import type { CatalogView, Refused, Write } from '../../foundation/catalog/core/verdict.ts';
import { CatalogRecords } from '../../foundation/catalog/record-body.ts';
import { createRecordValidator, type RecordValidator } from '../../foundation/catalog/record-validator.ts';
import type { Steward, WriteGuard } from '../../foundation/catalog/steward.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { clusterRecords } from '../../foundation/hosts/records.ts';
import { KeyedQueue } from '../../foundation/lib/keyed-queue.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { decodeJson } from '../../foundation/mesh/codec/json.ts';
import type { CatalogRecord } from '../../foundation/mesh/core/records/record.ts';
import { defineCall, noBody } from '../../foundation/mesh/define-call.ts';
import { observeRoster, type RosterView } from '../../workloads/apps/controller/observe-roster.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { growthOf, refuseOverQuota } from './core/admission.ts';

const MAX_WAITING_PER_TEAM = 256;

const Admission = Type.Object({ team: Name, known: CatalogRecords, records: CatalogRecords });
type Admission = Type.Static<typeof Admission>;
/** The timeout is shorter than that of the call that brought the command to this member. */
const admitCall = defineCall('quota.admit', { request: Admission, response: noBody, timeoutMs: 2_500, transfers: 1 });

export interface QuotaGuardDeps {
  readonly catalog: Catalog;
  readonly recordKinds: readonly AnyRecordKind[];
  readonly steward: Pick<Steward, 'merge'>;
  readonly calls: Calls;
  readonly view: RosterView & Pick<MeshView, 'stewardOf'>;
  readonly isReady: () => boolean;
}

/**
 * Sends every write that uses more of a quota through the team's steward, which checks and stores one batch at a time.
 * Its catalog therefore has everything that it has admitted, and there are no reservations that could leak.
 */
export class QuotaGuard implements WriteGuard {
  readonly #deps: QuotaGuardDeps;
  readonly #queue = new KeyedQueue(MAX_WAITING_PER_TEAM);
  #validate: RecordValidator | undefined;

  constructor(deps: QuotaGuardDeps) {
    this.#deps = deps;
    deps.calls.serve(admitCall, (admission) => this.#decide(admission));
  }

  refusalOf(writes: readonly Write[], before: CatalogView): Refused | undefined {
    const after = overlay(before, writes);
    return refuseOverQuota(
      before,
      writes.map((write) => this.#withAllHosts(write, before, after)),
    );
  }

  async admit(writes: readonly Write[], records: readonly CatalogRecord[]): Promise<void> {
    const { catalog, calls, view } = this.#deps;
    const growth = growthOf(catalogViewOf(catalog), writes);
    if (growth === undefined) return;
    const { team } = growth.quota;
    const known = growth.references.flatMap((key) => catalog.record(key) ?? []);
    const steward = view.stewardOf(teamRecords.key(team)) ?? calls.hostId;
    await calls.call(steward, admitCall, { team, known, records });
  }

  #decide({ team, known, records }: Admission): Promise<void> {
    const { catalog, steward, isReady } = this.#deps;
    const writes = records.map((record) => this.#writeOf(record));
    return this.#queue.run(team, async () => {
      if (!isReady()) throw new ShoalError('not-ready', msg('catalog.not-synced'));
      await steward.merge(known);
      const refusal = this.refusalOf(writes, catalogViewOf(catalog));
      if (refusal !== undefined) throw new ShoalError(refusal.code, refusal.codedDetail);
      await steward.merge(records);
    });
  }

  #writeOf(record: CatalogRecord): Write {
    const { stackNames } = this.#deps.catalog;
    const key = stackNames.keyByName(record.key);
    // The sender knows of a rename that has not arrived here yet.
    if (key === undefined) throw new ShoalError('not-ready', msg('catalog.not-synced'));
    if (record.deleted) return { key, value: undefined };
    this.#validate ??= createRecordValidator(this.#deps.recordKinds);
    const isValid = (parsed: unknown) =>
      parsed instanceof Object && this.#validate?.(key, stackNames.valueOf(record)) === undefined;
    decodeJson(Buffer.from(record.value), isValid, admitCall.method);
    return { key, value: stackNames.valueOf(record) };
  }

  /** A new global deployment is written with one replica. It counts with the number that its controller will give it. */
  #withAllHosts(write: Write, before: CatalogView, after: CatalogView): Write {
    const { key } = write;
    if (!appRecords.owns(key)) return write;
    const app = after.get(key);
    if (app?.mode !== 'global') return write;
    const deployments = app.deployments.map((deployment) => {
      const version = readVersion(after, app, deployment.version);
      const exists = before.get(key)?.deployments.some(({ cluster }) => cluster === deployment.cluster);
      if (exists || version === undefined) return deployment;
      const selector = after.get(clusterRecords.key(deployment.cluster))?.selector ?? [];
      const { hosts } = observeRoster(this.#deps.view, {
        app,
        deployment,
        version,
        selector,
        containers: [],
        origin: undefined,
      });
      return { ...deployment, replicas: Math.max(deployment.replicas, hosts.size) };
    });
    return { key, value: { ...app, deployments } };
  }
}
