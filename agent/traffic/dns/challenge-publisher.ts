import { ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { type DnsChallengeRecord, dnsLimits } from '../../../protocol/schemas/traffic/dns.ts';
import type { DnsZoneRecord } from '../../../protocol/schemas/traffic/dns-zone.ts';
import { CLOUDFLARE_TTL_SECONDS, DNS_TTL_SECONDS, SHORT_TTL_SECONDS } from '../../../protocol/traffic/dns-ttl.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { hlcMs } from '../../foundation/mesh/core/records/hlc.ts';
import type { ChallengeDnsZones, ChallengeTarget, PublishedChallenge } from '../certificates/challenge-dns-zones.ts';
import { baseNameOf } from '../certificates/core/names.ts';
import { CHALLENGE_LABEL, challengeTargetAt } from './core/challenge-targets.ts';
import { describeNameServers } from './core/delegation.ts';
import type { DnsHost } from './core/wanted-addresses.ts';
import { readDnsZones } from './core/zones.ts';
import type { DnsClient } from './dns-client.ts';
import { addressesOf, closestServersOf } from './observe-delegation.ts';
import { challengeAtProvider } from './providers/core/challenge-at-provider.ts';
import { dnsChallengeRecords, dnsZoneRecords } from './records.ts';

const POLL_MS = 1_000;
/** How long a provider and the name servers may take together. */
const PUBLISH_MS = 90_000;
/** How long a provider may fail, or a name server may not respond. A firewall may keep this host from reaching any of them. */
const PATIENCE_MS = 30_000;
/** Every order has ended by then. */
const ABANDONED_MS = 300_000;

export interface ChallengePublisherDeps
  extends Pick<CatalogServices, 'catalog' | 'steward'>,
    Pick<HostsServices, 'controllers'> {
  readonly dnsClient: DnsClient;
  readonly clock: Clock;
  readonly hosts: () => readonly DnsHost[];
}

interface Server {
  readonly name: string;
  readonly addresses: readonly string[];
  /** A server whose host is down is still asked, because it keeps answering while only its agent is down. */
  readonly isAlive: boolean;
}

/** Publishes the TXT records of DNS-01 challenges as catalog records, which the name servers and the providers follow. */
export class ChallengePublisher implements ChallengeDnsZones {
  readonly #deps: ChallengePublisherDeps;

  constructor(deps: ChallengePublisherDeps) {
    this.#deps = deps;
    const { catalog, clock } = deps;
    deps.controllers.define({
      name: 'dns-challenges',
      watches: [watchRecords(catalog, [dnsChallengeRecords], (key) => [key])],
      keys: () => catalog.keys(dnsChallengeRecords.prefix()),
      stewardKey: (key) => key,
      requires: ['synced'],
      reconcile: (key) => {
        const record = catalog.record(key);
        if (record === undefined || record.deleted) return;
        const leftMs = ABANDONED_MS - elapsedMs(clock, hlcMs(record.hlc));
        return leftMs > 0 ? { requeueAfterMs: leftMs } : this.#store(key, undefined);
      },
    });
  }

  list(): readonly DnsZoneRecord[] {
    return readDnsZones(catalogViewOf(this.#deps.catalog));
  }

  async locate(name: string): Promise<ChallengeTarget | undefined> {
    const { catalog, dnsClient } = this.#deps;
    const recordName = `${CHALLENGE_LABEL}.${baseNameOf(name)}`;
    // No resolver is asked about a name in a zone. It would cache that the name is missing, and a private CA may use it too.
    const own = challengeTargetAt(catalogViewOf(catalog), recordName);
    if (own !== undefined) return own;
    const [alias = ''] = (await dnsClient.resolve(recordName, 'CNAME')) ?? [];
    const target = challengeTargetAt(catalogViewOf(catalog), alias);
    // The owner of an outside name chooses the target. Deeper in a zone, the record would be at a name of someone else, and would
    // stop any wildcard from covering that name (RFC 4592, section 2.2.2).
    return target && alias === `${CHALLENGE_LABEL}.${target.dnsZone}` ? target : undefined;
  }

  async publish(target: ChallengeTarget, value: string, signal: AbortSignal): Promise<PublishedChallenge> {
    const challenge = { name: target.recordName, value };
    const key = dnsChallengeRecords.key(challenge.name, value);
    // If this fails, the controller removes the record.
    const remove = () => this.#store(key, undefined).catch(() => {});
    try {
      await this.#store(key, challenge);
      return { problem: await this.#propagated(target.dnsZone, challenge, signal), [Symbol.asyncDispose]: remove };
    } catch (error) {
      await remove();
      throw error;
    }
  }

  /**
   * Waits until the name servers have a challenge, and then for the TTL of its record. The CA's resolver may have cached the name
   * without this value, for example while it validated the wildcard of the same name.
   */
  async #propagated(name: string, challenge: DnsChallengeRecord, signal: AbortSignal): Promise<Message | undefined> {
    const { catalog, clock, dnsClient, hosts } = this.#deps;
    const endMs = clock.monotonicMs() + PUBLISH_MS;
    const zone = catalog.get(dnsZoneRecords.key({ name }))?.value;
    if (zone?.provider === 'mesh') {
      const servers = () =>
        describeNameServers(zone, hosts()).map((each) => ({ ...each, isAlive: each.state === 'healthy' }));
      const problem = await this.#answered(servers, challenge, endMs, signal);
      await pause(clock, SHORT_TTL_SECONDS * 1_000, signal);
      return problem;
    }
    await this.#accepted(name, challenge, endMs, signal);
    const names = (await closestServersOf(dnsClient, name)).slice(0, dnsLimits.nameServers);
    const servers = await Promise.all(
      names.map(async (each) => ({ name: each, addresses: (await addressesOf(dnsClient, each)) ?? [], isAlive: true })),
    );
    const problem = await this.#answered(() => servers, challenge, endMs, signal);
    // This also covers the servers that this host cannot ask, such as the others behind an anycast address.
    await pause(clock, (zone?.provider === 'cloudflare' ? CLOUDFLARE_TTL_SECONDS : DNS_TTL_SECONDS) * 1_000, signal);
    return problem;
  }

  /** Waits until the zone's provider has accepted a challenge. @throws ShoalError if it does not */
  async #accepted(zone: string, challenge: DnsChallengeRecord, endMs: number, signal: AbortSignal): Promise<void> {
    const { catalog, clock } = this.#deps;
    const patientUntilMs = clock.monotonicMs() + PATIENCE_MS;
    for (;;) {
      const { isPublished, problem } = challengeAtProvider(catalogViewOf(catalog), zone, challenge);
      if (isPublished) return;
      if (clock.monotonicMs() >= (problem ? patientUntilMs : endMs)) {
        const reason = problem ?? msg('certificates.provider-not-updated');
        throw new ShoalError('conflict', msg('certificates.provider-failed', { dnsZone: zone, reason }));
      }
      await pause(clock, POLL_MS, signal);
      signal.throwIfAborted();
    }
  }

  /** Waits until every server answers with a challenge. If the time runs out, it returns which ones did not. */
  async #answered(servers: () => readonly Server[], challenge: DnsChallengeRecord, endMs: number, signal: AbortSignal) {
    const { clock, dnsClient } = this.#deps;
    const patientUntilMs = Math.min(endMs, clock.monotonicMs() + PATIENCE_MS);
    const ask = async ({ name, addresses, isAlive }: Server) => {
      const asked = addresses.slice(0, dnsLimits.nameServers).map((each) => dnsClient.askTxt(each, challenge.name));
      const answers = (await Promise.all(asked)).filter((values) => values !== undefined);
      if (answers.length === 0) return isAlive ? { name, untilMs: patientUntilMs } : [];
      return answers.every((values) => values.includes(challenge.value)) ? [] : { name, untilMs: endMs };
    };
    for (;;) {
      await pause(clock, POLL_MS, signal);
      signal.throwIfAborted();
      const late = (await Promise.all(servers().map(ask))).flat();
      if (late.length === 0) return undefined;
      if (late.every(({ untilMs }) => clock.monotonicMs() >= untilMs))
        return msg('certificates.not-propagated', { record: challenge.name, servers: late.map(({ name }) => name) });
    }
  }

  #store(key: string, value: DnsChallengeRecord | undefined): Promise<void> {
    return this.#deps.steward.change(key, () => [{ key, value }]);
  }
}
