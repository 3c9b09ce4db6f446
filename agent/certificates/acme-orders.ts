import { msg, toDetail } from '../../protocol/messages/message.ts';
import {
  type AcmeRecord,
  certificateLimits,
  type IssuedRecord,
  type OrderRecord,
} from '../../protocol/schemas/certificate.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { Clock } from '../lib/clock.ts';
import type { Result } from '../lib/controllers/controller.ts';
import { nowSinceMs } from '../lib/elapsed.ts';
import { hlcMs } from '../mesh/core/records/hlc.ts';
import type { Acme, AcmeOutcome } from './acme.ts';
import { type Inventory, keyPurposes } from './core/inventory.ts';
import { backOffMs, isOrderDue, nextAttempt, orderOf } from './core/renewal.ts';
import { encryptKey, type KeyedCertificate } from './pem.ts';
import { issuedRecords, orderRecords, stewardKeyOf } from './records.ts';

/**
 * The delay between finding that an order is due and placing it. The route and the account's thumbprint reach every proxy in this
 * time, and so does an attempt by the previous steward.
 */
const PROPAGATION_MS = 10_000;

export interface AcmeOrdersDeps extends Pick<CatalogServices, 'catalog' | 'cipher' | 'steward'> {
  readonly acme: Acme;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
  readonly inventory: () => Inventory;
}

/** Orders and renews ACME certificates. */
export class AcmeOrders {
  readonly #deps: AcmeOrdersDeps;
  /** The due orders that wait for their settings to propagate, by name. */
  readonly #waits = new Map<string, { readonly settingsAt: string; readonly untilMs: number }>();

  constructor(deps: AcmeOrdersDeps) {
    this.#deps = deps;
  }

  async reconcile(name: string, signal: AbortSignal): Promise<Result> {
    const [inventory, nowMs] = [this.#deps.inventory(), this.#deps.clock.monotonicMs()];
    const { acme } = inventory;
    const order = orderOf(inventory, name);
    const nextMs = order === undefined ? 0 : Date.parse(order.nextAttemptAt);
    // A delay that the server asked for began when the record was written.
    const hlc = this.#deps.catalog.record(orderRecords.key(name))?.hlc;
    const sinceMs = Math.min(hlc ? hlcMs(hlc) : 0, nextMs - backOffMs(order?.attempts ?? 1));
    const steadyNowMs = nowSinceMs(this.#deps.clock, sinceMs);
    if (acme === undefined || !isOrderDue(inventory, name, steadyNowMs)) {
      this.forget(name);
      return nextMs > steadyNowMs ? { requeueAfterMs: nextMs - steadyNowMs } : undefined;
    }
    const wait = this.#waits.get(name);
    const untilMs = wait?.settingsAt === acme.updatedAt ? wait.untilMs : nowMs + PROPAGATION_MS;
    this.#waits.set(name, { settingsAt: acme.updatedAt, untilMs });
    if (nowMs < untilMs) return { requeueAfterMs: untilMs - nowMs };
    await this.#attempt(nextAttempt(inventory, name, acme), acme, signal);
  }

  forget(name: string): void {
    this.#waits.delete(name);
  }

  async #attempt(order: OrderRecord, settings: AcmeRecord, signal: AbortSignal): Promise<void> {
    const { acme, cipher } = this.#deps;
    const { directory, caPem, email, account } = settings;
    const accountKeyPem = cipher.decrypt(account.encryptedKey, keyPurposes.account);
    // Stored first, so that neither a restart nor the next steward repeats the attempt before its back-off ends.
    await this.#storeOrder(order);
    const outcome = await acme.order({ name: order.name, directory, caPem, email, accountKeyPem }, signal);
    if (outcome.ok) await this.#succeed(order.name, directory, outcome.certificate);
    else if (!signal.aborted) await this.#fail(order, outcome);
  }

  async #succeed(name: string, directory: string, certificate: KeyedCertificate): Promise<void> {
    const { steward, catalog, cipher, events, clock } = this.#deps;
    const value: IssuedRecord = {
      name,
      source: 'acme',
      issuedBy: directory,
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

  async #fail(order: OrderRecord, { reason, retryAfterMs }: Extract<AcmeOutcome, { ok: false }>): Promise<void> {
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
