import Type from 'typebox';
import { KeyedQueue } from '../../foundation/lib/keyed-queue.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall } from '../../foundation/mesh/define-call.ts';
import type { Maintainer } from './maintainer.ts';

const WAITING_MAX = 8;
const Token = Type.String({ pattern: '^[A-Za-z0-9_.-]{0,64}$' });

/** Asks a host about its machine. With an order, the host also starts that order, unless it already has. */
export const machineCall = defineCall('reboots.machine', {
  request: Type.Object({
    order: Type.Optional(Type.Object({ id: Token, action: Type.Enum(['upgrade', 'reboot']), bootId: Token })),
  }),
  response: Type.Object({
    bootId: Token,
    isSupported: Type.Boolean(),
    needsReboot: Type.Boolean(),
    result: Type.Optional(Type.Object({ failure: Type.Optional(Type.String({ maxLength: 400 })) })),
  }),
  timeoutMs: 5_000,
  toWorkers: true,
});

export interface RebootsAdapters {
  readonly maintainer: Maintainer;
}

/** Serves a host's own part of a rolling reboot. It reads no catalog, so a worker runs it too. */
export function serveMachine({ calls, maintainer }: RebootsAdapters & { readonly calls: Calls }): void {
  const queue = new KeyedQueue(WAITING_MAX);
  calls.serve(machineCall, ({ order }) =>
    queue.run('machine', async () => {
      // The status is read last, so that it includes the effects of an upgrade that has ended.
      const result = order && (await maintainer.resultOf(order.id));
      const status = await maintainer.status();
      if (order === undefined || result === 'busy') return status;
      if (result !== undefined) return { ...status, result };
      if (order.action === 'upgrade' || order.bootId === status.bootId) await maintainer.request(order);
      return status;
    }),
  );
}
