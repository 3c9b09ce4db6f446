import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { toDetail } from '../../../../protocol/messages/message.ts';
import { type DnsSyncRecord, dnsSyncLimits } from '../../../../protocol/schemas/traffic/dns-sync.ts';
import type { DnsZoneRecord } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { unreadableUnder } from '../../../foundation/catalog/core/reading.ts';
import type { CatalogServices } from '../../../foundation/catalog/index.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import type { HostsServices } from '../../../foundation/hosts/index.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { type Result, watch } from '../../../foundation/lib/controllers/controller.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import type { IngressServices } from '../../ingress/index.ts';
import { routeRecords } from '../../ingress/records.ts';
import { type DnsHost, wantedAddresses } from '../core/wanted-addresses.ts';
import { dnsZoneOf, readDnsZones } from '../core/zones.ts';
import { dnsChallengeRecords, dnsSyncRecords, dnsZoneRecords } from '../records.ts';
import { applyChanges } from './apply-changes.ts';
import { type NameChange, type NameProblem, planChanges, type WantedZone } from './core/plan-changes.ts';
import { publishedNames } from './core/published-names.ts';
import { type DnsProvider, ProviderError } from './dns-provider.ts';
import { storedAccessOf } from './provider-access.ts';

/** How often a zone is read if nothing changes, to repair what someone has deleted. */
const CHECK_MS = 300_000;
/** How often it is read while a name has a conflict or waits for its deletion. */
const RECHECK_MS = 60_000;
/** A name is deleted once it has been unused for this long. By then, the routes from beyond a partition have arrived. */
const UNUSED_MS = 120_000;
const RETRY = { firstMs: 2_000, zoneMaxMs: 60_000, nameMaxMs: CHECK_MS };

export interface ZoneSyncerDeps
  extends Pick<CatalogServices, 'catalog' | 'cipher' | 'steward'>,
    Pick<HostsServices, 'controllers' | 'hostChanges'>,
    Pick<IngressServices, 'routeTable' | 'routeTableChanged'> {
  readonly dnsProvider: DnsProvider;
  readonly meshId: string;
  readonly clock: Clock;
  readonly hosts: () => DnsHost[];
}

/** The last attempt for a zone. It stands until `untilMs`, unless the settings or the wanted records change. */
interface Attempt {
  readonly settingsAt: string;
  /** Undefined if the whole zone has failed, because other records would fail too. */
  readonly wantedJson: string | undefined;
  readonly untilMs: number;
  readonly failures: number;
  readonly error: unknown;
  readonly unusedSinceMs: ReadonlyMap<string, number>;
}

/** Keeps the records of each zone up to date at its provider. Ownership is stored there, so any steward can continue. */
export class ZoneSyncer {
  readonly #deps: ZoneSyncerDeps;
  readonly #attempts = new Map<string, Attempt>();

  constructor(deps: ZoneSyncerDeps) {
    this.#deps = deps;
    const { catalog } = deps;
    const keys = () => [
      ...readDnsZones(catalogViewOf(catalog)).flatMap(({ name, provider }) => (provider === 'mesh' ? [] : name)),
      ...catalog.keys(dnsSyncRecords.prefix()).map((key) => key.slice(dnsSyncRecords.prefix().length)),
    ];
    deps.controllers.define({
      name: 'dns-records',
      watches: [
        watchRecords(catalog, [dnsZoneRecords, dnsChallengeRecords], keys),
        watch(deps.routeTableChanged, keys),
        watch(deps.hostChanges.status, keys),
        watch(deps.hostChanges.record, keys),
      ],
      keys,
      stewardKey: (name) => dnsZoneRecords.key({ name }),
      requires: ['synced', 'host-records', 'majority', 'resumed'],
      debounceMs: 500,
      retry: { firstMs: RETRY.firstMs, maxMs: 10_000 },
      reconcile: (name, signal) => this.#reconcile(name, signal),
      forget: (name) => this.#attempts.delete(name),
    });
  }

  async #reconcile(name: string, signal: AbortSignal): Promise<Result> {
    const { catalog, clock } = this.#deps;
    const zone = catalog.get(dnsZoneRecords.key({ name }))?.value;
    if (zone === undefined || zone.provider === 'mesh') {
      this.#attempts.delete(name);
      return this.#store(name, undefined);
    }
    const wanted = this.#wantedOf(zone);
    let attempt = this.#attempts.get(name);
    if (attempt?.settingsAt !== zone.updatedAt) attempt = undefined;
    const hasChanged = attempt?.wantedJson !== undefined && attempt.wantedJson !== JSON.stringify(wanted);
    if (attempt === undefined || hasChanged || clock.monotonicMs() >= attempt.untilMs) {
      attempt = await this.#attempt(zone, wanted, attempt, signal);
      this.#attempts.set(name, attempt);
    }
    // A controller that keeps failing raises an alert.
    if (attempt.error !== undefined) throw attempt.error;
    return { requeueAfterMs: attempt.untilMs - clock.monotonicMs() };
  }

  #wantedOf({ name: zone, takeOverFrom }: DnsZoneRecord): WantedZone {
    const { catalog, meshId, routeTable, hosts } = this.#deps;
    const zones = readDnsZones(catalogViewOf(catalog));
    const challenges = catalog
      .listReadable(dnsChallengeRecords.prefix())
      .flatMap(({ value }) => (dnsZoneOf(zones, value.name)?.name === zone ? value : []))
      .slice(0, dnsSyncLimits.challenges);
    const names = publishedNames(zone, zones, routeTable(), challenges);
    return { zone, meshId, takeOverFrom, names, addresses: wantedAddresses(hosts()), challenges };
  }

  async #attempt(
    zone: DnsZoneRecord,
    wanted: WantedZone,
    last: Attempt | undefined,
    signal: AbortSignal,
  ): Promise<Attempt> {
    const { clock, cipher, catalog, dnsProvider } = this.#deps;
    const { name, updatedAt: settingsAt } = zone;
    const failures = (last?.failures ?? 0) + 1;
    const after = (delayMs: number) => ({ settingsAt, failures, untilMs: clock.monotonicMs() + delayMs });
    try {
      const access = storedAccessOf(cipher, zone);
      const found = await dnsProvider.read(access, name, signal);
      const { changes, unused, conflicts } = planChanges(wanted, found.entries);
      const { due, unusedSinceMs } = this.#unusedOf(name, unused, last);
      const refused = await applyChanges([...changes, ...due], (batch) => {
        signal.throwIfAborted();
        return dnsProvider.apply(access, found, batch, signal);
      });
      await this.#store(name, statusOf(settingsAt, wanted, refused, conflicts));
      const result = { wantedJson: JSON.stringify(wanted), unusedSinceMs };
      const checkMs = conflicts.length + unusedSinceMs.size > due.length ? RECHECK_MS : CHECK_MS;
      if (refused[0] === undefined) return { ...after(checkMs), ...result, failures: 0, error: undefined };
      const error = new ShoalError('conflict', refused[0].reason);
      return { ...after(backoffMs(failures, RETRY.firstMs, RETRY.nameMaxMs)), ...result, error };
    } catch (error) {
      signal.throwIfAborted();
      const askedMs = error instanceof ProviderError ? error.retryAfterMs : 0;
      const delayMs = Math.max(askedMs, backoffMs(failures, RETRY.firstMs, RETRY.zoneMaxMs));
      const attempt = { ...after(delayMs), wantedJson: undefined, unusedSinceMs: new Map(), error };
      // The delay also holds if the status cannot be stored.
      this.#attempts.set(name, attempt);
      const before = catalog.get(dnsSyncRecords.key(name))?.value ?? { problems: [], problemCount: 0, challenges: [] };
      const detail = toDetail(messageOfError(error), dnsSyncLimits.detailLength);
      await this.#store(name, { ...before, settingsAt, error: detail });
      return attempt;
    }
  }

  /** Returns the unused names that are due for deletion, and since when each has been unused. */
  #unusedOf(zone: string, unused: readonly NameChange[], last: Attempt | undefined) {
    const records = catalogViewOf(this.#deps.catalog);
    const zones = readDnsZones(records);
    // An unreadable route or zone may have any name.
    const knowsAllNames = [routeRecords, dnsZoneRecords].every(
      (kind) => unreadableUnder(records, kind.prefix()).length === 0,
    );
    const nowMs = this.#deps.clock.monotonicMs();
    // A late attempt means that this member has been without a majority, so the time starts again.
    const known = last !== undefined && nowMs < last.untilMs + RECHECK_MS / 2 ? last.unusedSinceMs : undefined;
    const own = unused.filter(({ name }) => knowsAllNames && dnsZoneOf(zones, name)?.name === zone);
    const sinceMsOf = (name: string) => known?.get(name) ?? nowMs;
    return {
      due: own.filter(({ name }) => nowMs - sinceMsOf(name) >= UNUSED_MS),
      unusedSinceMs: new Map(own.map(({ name }) => [name, sinceMsOf(name)])),
    };
  }

  #store(zone: string, value: DnsSyncRecord | undefined): Promise<void> {
    const { catalog, steward } = this.#deps;
    const key = dnsSyncRecords.key(zone);
    const isStored = () => canonicalJson(catalog.get(key)?.value ?? null) === canonicalJson(value ?? null);
    return steward.change(dnsZoneRecords.key({ name: zone }), () => (isStored() ? [] : [{ key, value }]));
  }
}

function statusOf(
  settingsAt: string,
  wanted: WantedZone,
  refused: readonly NameProblem[],
  conflicts: readonly NameProblem[],
): DnsSyncRecord {
  const problems = [...refused, ...conflicts];
  const failed = new Set(problems.map(({ name }) => name));
  return {
    settingsAt,
    problems: problems.slice(0, dnsSyncLimits.problems).map(({ name, reason }, index) => ({
      name,
      ...toDetail(reason, dnsSyncLimits.detailLength),
      isWarning: index >= refused.length,
    })),
    problemCount: problems.length,
    challenges: wanted.challenges.flatMap(({ name, value }) => (failed.has(name) ? [] : value)),
  };
}
