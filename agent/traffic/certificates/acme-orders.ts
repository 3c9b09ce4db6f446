import { type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import {
  type AcmeAccount,
  type AcmeRecord,
  type ChallengeType,
  certificateLimits,
  type IssuedRecord,
  type OrderRecord,
} from '../../../protocol/schemas/traffic/certificate.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Result } from '../../foundation/lib/controllers/controller.ts';
import { nowSinceMs } from '../../foundation/lib/elapsed.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { hlcMs } from '../../foundation/mesh/core/records/hlc.ts';
import type { Acme, AcmeOrder, AcmeOutcome } from './acme.ts';
import type { ChallengeDnsZones, ChallengeTarget } from './challenge-dns-zones.ts';
import { type Inventory, keyPurposes } from './core/inventory.ts';
import {
  backOffMs,
  challengesFor,
  isOrderDue,
  needsAcmeCertificate,
  nextAttempt,
  orderOf,
  settingsAtOf,
} from './core/renewal.ts';
import { encryptKey, type KeyedCertificate } from './pem.ts';
import { acmeAccountRecord, issuedRecords, orderRecords, stewardKeyOf } from './records.ts';

/**
 * The delay between finding that an order is due and placing it. The route and the account's thumbprint reach every proxy in this
 * time, and so does an attempt by the previous steward.
 */
const PROPAGATION_MS = 10_000;
/** The time in which a token reaches the proxies. One that lacks it still responds, unless the app answers every token. */
const TOKEN_PROPAGATION_MS = 3_000;
/** How often a name that waits looks for a new delegation or CNAME. This contacts only DNS servers, never the ACME server. */
const DNS_POLL_MS = 60_000;
/** Repaired DNS ends a name's back-off at most this often, so that flapping records cannot use up the account's rate limit. */
const REPAIR_INTERVAL_MS = 600_000;
/** The CA's resolver is assumed to remember for this long that a failed order found no record. */
const CA_CACHE_MS = 60_000;

type Failure = Extract<AcmeOutcome, { ok: false }>;

const joined = (first: Message, second: Message): Message => msg('certificates.two-reasons', { first, second });

export interface AcmeOrdersDeps extends Pick<CatalogServices, 'catalog' | 'cipher' | 'steward'> {
  readonly acme: Acme;
  readonly dnsZones: () => ChallengeDnsZones;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
  readonly inventory: () => Inventory;
}

/** Orders and renews ACME certificates. */
export class AcmeOrders {
  readonly #deps: AcmeOrdersDeps;
  /** The due orders that wait for their settings to propagate, by name. */
  readonly #waits = new Map<string, { readonly settingsAt: string; readonly untilMs: number }>();
  readonly #dnsStates = new Map<string, { readonly problemCount: number; readonly repairedAtMs: number }>();

  constructor(deps: AcmeOrdersDeps) {
    this.#deps = deps;
  }

  async reconcile(name: string, signal: AbortSignal): Promise<Result> {
    const inventory = this.#deps.inventory();
    const nowMs = this.#deps.clock.monotonicMs();
    const { acme } = inventory;
    const order = orderOf(inventory, name);
    const nextMs = order === undefined ? 0 : Date.parse(order.nextAttemptAt);
    // A delay that the server asked for began when the record was written.
    const hlc = this.#deps.catalog.record(orderRecords.key(name))?.hlc;
    const sinceMs = Math.min(hlc ? hlcMs(hlc) : 0, nextMs - backOffMs(order?.attempts ?? 1));
    const steadyNowMs = nowSinceMs(this.#deps.clock, sinceMs);
    const account = inventory.view.get(acmeAccountRecord.key());
    if (acme === undefined || account === undefined || !needsAcmeCertificate(inventory, name)) return this.forget(name);
    const hasDnsZones = inventory.dnsZones.length > 0;
    const target = hasDnsZones ? await this.#deps.dnsZones().locate(name) : undefined;
    const dns = dnsReadinessOf(target);
    const challenges = challengesFor(inventory, name, dns);
    const isFailureCached = order !== undefined && steadyNowMs - sinceMs < CA_CACHE_MS;
    const isRepaired = hasDnsZones && !isFailureCached && this.#isRepaired(name, target, nowMs);
    if (challenges.length === 0) return { requeueAfterMs: DNS_POLL_MS };
    if (isOrderDue(inventory, name, steadyNowMs)) {
      const wait = this.#waits.get(name);
      const settingsAt = settingsAtOf(inventory, acme);
      const untilMs = wait?.settingsAt === settingsAt ? wait.untilMs : nowMs + PROPAGATION_MS;
      this.#waits.set(name, { settingsAt, untilMs });
      if (nowMs < untilMs) return { requeueAfterMs: untilMs - nowMs };
    } else if (!isRepaired) {
      this.#waits.delete(name);
      return { requeueAfterMs: Math.min(nextMs - steadyNowMs, hasDnsZones ? DNS_POLL_MS : Infinity) };
    }
    await this.#attempt(nextAttempt(inventory, name, acme), { ...acme, account }, challenges, target, signal);
  }

  forget(name: string): void {
    this.#waits.delete(name);
    this.#dnsStates.delete(name);
  }

  /** Checks whether the DNS of a name has fewer problems than before, which ends a back-off. */
  #isRepaired(name: string, target: ChallengeTarget | undefined, nowMs: number): boolean {
    const count = target?.problems.length ?? Infinity;
    const { problemCount = count, repairedAtMs = -Infinity } = this.#dnsStates.get(name) ?? {};
    const isRepaired = count < problemCount;
    if (isRepaired && nowMs - repairedAtMs < REPAIR_INTERVAL_MS) return false;
    this.#dnsStates.set(name, { problemCount: count, repairedAtMs: isRepaired ? nowMs : repairedAtMs });
    return isRepaired;
  }

  async #attempt(
    order: OrderRecord,
    settings: AcmeRecord & { readonly account: AcmeAccount },
    challenges: readonly ChallengeType[],
    target: ChallengeTarget | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const { acme, cipher } = this.#deps;
    const { directory, caPem, email, account } = settings;
    const accountKeyPem = cipher.decrypt(account.encryptedKey, keyPurposes.account);
    const request = { name: order.name, directory, caPem, email, accountKeyPem };
    // Stored first, so that neither a restart nor the next steward repeats the attempt before its back-off ends.
    await this.#storeOrder(order);
    const publishToken = async (token: string, timeout: AbortSignal): Promise<void> => {
      // Most challenges succeed without it, so a failed write does not end the order.
      await this.#storeOrder({ ...order, token: token.slice(0, 256) }).catch(() => undefined);
      await pause(this.#deps.clock, TOKEN_PROPAGATION_MS, timeout);
    };
    let failure: Failure | undefined;
    for (const challenge of challenges) {
      const outcome = await (challenge === 'dns-01' && target
        ? this.#orderByDns(request, target, signal)
        : acme.order({ ...request, publishToken }, signal));
      if (outcome.ok) return this.#succeed(order.name, directory, challenge, outcome.certificate);
      if (signal.aborted) return;
      failure = { ...outcome, reason: failure ? joined(failure.reason, outcome.reason) : outcome.reason };
      if (!outcome.isChallengeFailure) break;
    }
    if (failure !== undefined) await this.#fail(order, failure);
  }

  async #orderByDns(request: AcmeOrder, target: ChallengeTarget, signal: AbortSignal): Promise<AcmeOutcome> {
    await using published = new AsyncDisposableStack();
    let problem: Message | undefined;
    const publishTxt = async (value: string, timeout: AbortSignal): Promise<void> => {
      const challenge = published.use(await this.#deps.dnsZones().publish(target, value, timeout));
      problem = target.problems[0] ?? challenge.problem;
    };
    const outcome = await this.#deps.acme.order({ ...request, publishTxt }, signal);
    if (outcome.ok || !outcome.isChallengeFailure || problem === undefined) return outcome;
    return { ...outcome, reason: joined(problem, outcome.reason) };
  }

  async #succeed(
    name: string,
    directory: string,
    challenge: ChallengeType,
    certificate: KeyedCertificate,
  ): Promise<void> {
    const { steward, catalog, cipher, events, clock } = this.#deps;
    const value: IssuedRecord = {
      name,
      source: 'acme',
      issuedBy: directory,
      ...(challenge === 'dns-01' && { challenge }),
      issuedAt: new Date(clock.nowMs()).toISOString(),
      ...encryptKey(certificate, cipher, keyPurposes.certificate(name)),
    };
    const writes = [
      { key: issuedRecords.key('acme', name), value },
      { key: orderRecords.key(name), value: undefined },
    ];
    // Servers limit how often a name is issued. If no other member stores the certificate now, gossip delivers it later.
    await steward.change(stewardKeyOf(name), () => writes).catch(() => catalog.commit(catalog.draft(writes)));
    const { issuer, notAfter } = value;
    events.record({ kind: 'certificate.issued', message: msg('certificates.issued', { name, issuer, notAfter }) });
  }

  async #fail(order: OrderRecord, { reason, retryAfterMs }: Failure): Promise<void> {
    const { events, clock } = this.#deps;
    const { name, settingsAt, attempts } = order;
    const nextAttemptAt = new Date(clock.nowMs() + backOffMs(attempts, retryAfterMs)).toISOString();
    const message = msg('certificates.order-failed', { name, nextAttemptAt, reason });
    events.record({ kind: 'certificate.order-failed', message });
    const detail = toDetail(reason, certificateLimits.detailLength);
    await this.#storeOrder({ name, settingsAt, attempts, nextAttemptAt, ...detail });
  }

  #storeOrder(order: OrderRecord): Promise<void> {
    return this.#deps.steward.change(stewardKeyOf(order.name), () => [
      { key: orderRecords.key(order.name), value: order },
    ]);
  }
}

/** Says whether a DNS-01 challenge can be published in the DNS zone that was found for a name. */
function dnsReadinessOf(target: { readonly problems: readonly unknown[] } | undefined): 'none' | 'doubtful' | 'ready' {
  if (target === undefined) return 'none';
  return target.problems.length > 0 ? 'doubtful' : 'ready';
}
