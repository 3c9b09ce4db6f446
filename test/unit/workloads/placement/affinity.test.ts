import { describe, expect, it } from 'vitest';
import { ask } from '../../../../agent/workloads/placement/core/ask.ts';
import { createLedger, type Ledger, recover, release } from '../../../../agent/workloads/placement/core/ledger.ts';
import type { Affinity } from '../../../../protocol/schemas/workloads/version.ts';
import { makeRng } from '../../../sim/framework/rng.ts';
import { container, facts, MiB, offered, requirement } from './fixtures.ts';

const ctx = { nowMs: 0, rng: makeRng(1) };

/** A host that runs one container of `shop/db`. */
function withDb(): Ledger {
  const ledger = createLedger({ allocatableBytes: 4_096 * MiB, cpuMilli: 4_000 });
  const db = {
    containerId: container('db'),
    app: 'shop/db',
    appUid: 'ap_db',
    memoryReservationBytes: 64 * MiB,
    cpuMilli: 0,
  };
  recover(ledger, [{ ...db, ports: [] }]);
  return ledger;
}

const needs = (...affinity: Affinity[]) => requirement({ affinity });
const bid = (ledger: Ledger, wanted: ReturnType<typeof needs>, auctionId = 'a') =>
  ask(ledger, { auctionId, requirement: wanted, replicas: 1 }, facts(), ctx);

describe('a required affinity rule', () => {
  it.each([
    ['with an app that runs on the host', { app: 'shop/db', rule: 'with', required: true }, undefined],
    ['with an app that does not run on the host', { app: 'shop/cache', rule: 'with', required: true }, 'affinity'],
    ['apart from an app that runs on the host', { app: 'shop/db', rule: 'apart', required: true }, 'anti-affinity'],
    [
      'apart from an app that does not run on the host',
      { app: 'shop/cache', rule: 'apart', required: true },
      undefined,
    ],
  ] as const)('%s', (_, affinity, rule) => {
    const reply = bid(withDb(), needs(affinity));
    expect(reply.ok ? undefined : reply.refusal.rule).toBe(rule);
    if (!reply.ok) expect(reply.refusal.transient).toBe(false);
  });

  it('keeps the apps of two concurrent auctions apart, with a transient refusal', () => {
    const ledger = createLedger({ allocatableBytes: 4_096 * MiB, cpuMilli: 4_000 });
    const held = offered(ledger, { auction: 'z', needs: requirement({ app: 'batch', appUid: 'ap_batch' }) });
    const apart = needs({ app: 'shop/batch', rule: 'apart', required: true });
    expect(bid(ledger, apart)).toMatchObject({ ok: false, refusal: { rule: 'anti-affinity', transient: true } });
    release(ledger, held.reservationId);
    expect(bid(ledger, apart).ok).toBe(true);
  });
});

it('an offer reports the containers that match preferred affinity rules', () => {
  const preferences = needs({ app: 'shop/db', rule: 'with' }, { app: 'shop/cache', rule: 'apart' });
  expect(bid(withDb(), preferences)).toMatchObject({ ok: true, offer: { companions: 1, rivals: 0 } });
  expect(bid(withDb(), requirement())).not.toHaveProperty('offer.companions');
});
