import { isDeepStrictEqual } from 'node:util';
import { msg } from '../../../../protocol/messages/message.ts';
import type {
  FloatingAddress,
  FloatingAddresses,
  FloatingFailure,
} from '../../../../protocol/schemas/traffic/floating.ts';
import { watch } from '../../../foundation/lib/controllers/controller.ts';
import type { Emitter } from '../../../foundation/lib/emitter.ts';
import type { IngressModuleDeps } from '../index.ts';
import { ingressSettingsRecord } from '../records.ts';
import { floatingFailureRecords } from './records.ts';

const CHECK_MS = 10_000;
/** A failover or the start of keepalived takes less than this. */
const LASTING_MS = 15_000;

const failureOf = ({ address, stack, app, state, problems: [problem] }: FloatingAddress): FloatingFailure[] =>
  state === 'held' || state === 'unknown' || problem === undefined
    ? []
    : [{ address, ...(stack && app && { stack, app }), state, problem }];

const byKey = (all: readonly FloatingFailure[]) => new Map(all.map((each) => [floatingFailureRecords.key(each), each]));

/** Makes the steward of the routes ask who holds each address, and store the lasting failures, from which all members derive alerts. */
export function reportFailures(
  { controllers, catalog, steward, events, clock }: IngressModuleDeps,
  changed: Emitter,
  floatingAddresses: () => Promise<FloatingAddresses>,
): void {
  let failingSinceMs = new Map<string, number>();
  controllers.define({
    name: 'floating-failures',
    watches: [watch(changed)],
    stewardKey: () => ingressSettingsRecord.key(),
    requires: ['synced', 'connected'],
    debounceMs: 2_000,
    async reconcile() {
      const { items } = await floatingAddresses();
      const failures = byKey(items.flatMap(failureOf));
      const stored = byKey(catalog.listReadable(floatingFailureRecords.prefix()).map(({ value }) => value));
      const nowMs = clock.monotonicMs();
      failingSinceMs = new Map([...failures.keys()].map((key) => [key, failingSinceMs.get(key) ?? nowMs]));
      const writes = [...new Set([...stored.keys(), ...failures.keys()])].flatMap((key) => {
        const isBrief = !stored.has(key) && nowMs - (failingSinceMs.get(key) ?? nowMs) < LASTING_MS;
        return isBrief || isDeepStrictEqual(stored.get(key), failures.get(key))
          ? []
          : { key, value: failures.get(key) };
      });
      if (writes.length > 0) await steward.changeRows(ingressSettingsRecord.key(), () => writes);
      for (const { value } of writes) {
        if (value?.state !== 'conflict') continue;
        const { stack, app, address } = value;
        const message = msg('floating.conflict', { address });
        events.record({ kind: 'floating.conflict', ...(stack && app && { stack, app }), message });
      }
      return { requeueAfterMs: items.length > 0 ? CHECK_MS : undefined };
    },
    forget: () => failingSinceMs.clear(),
  });
}
