import { expect, it } from 'vitest';
import { SecretCipher } from '../../../../agent/foundation/catalog/secret-cipher.ts';
import { MEMBER_ABILITIES } from '../../../../agent/foundation/hosts/core/host-abilities.ts';
import { Extensions } from '../../../../agent/foundation/lib/extensions.ts';
import { systemClock } from '../../../../agent/foundation/lib/system-clock.ts';
import type { Transport } from '../../../../agent/foundation/mesh/transport.ts';
import { versionsOf } from '../../../../agent/workloads/secrets/core/secrets.ts';
import { SecretValues, type SecretValuesDeps } from '../../../../agent/workloads/secrets/secret-values.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { callsOver } from '../../../framework/calls-over.ts';
import { newWorld } from '../../../framework/model-world.ts';

const { signal } = new AbortController();

/** Creates a member whose catalog has received the given values of `web/db`. */
function member(
  hostId: string,
  received: readonly string[],
  transport: Partial<Transport> = {},
  hasTombstones = false,
) {
  const world = newWorld();
  const values = new SecretValues({
    calls: callsOver({ hostId: hostId as HostId, call: async () => new Uint8Array(), ...transport }),
    catalog: {
      get: (_key) => undefined,
      list: (prefix) => world.list(prefix).map((record) => ({ ...record, revision: '' })),
      listReadable: () => [],
      record: (key) => (hasTombstones ? { key, deleted: true } : undefined),
    } as SecretValuesDeps['catalog'],
    cipher: new SecretCipher(new Uint8Array(32)),
    view: {
      abilitiesOf: () => MEMBER_ABILITIES,
      uplinksOf: () => [],
      assignmentsOn: () => [],
      stewardOf: () => 'steward' as HostId,
    },
    clock: systemClock,
    extensions: new Extensions(),
  });
  for (const value of received)
    world.do({
      kind: 'secret.set',
      stack: 'web',
      secret: 'db',
      encrypted: values.encrypt('web', 'db', Buffer.from(value)),
    });
  const read = async () =>
    [...(await values.current('web', ['db'], signal)).values()].map((one) => String(values.decrypt(one)));
  return { world, values, read };
}

it("uses the steward's version if this member has not received or deleted it yet", async () => {
  const handlers: Parameters<Transport['handle']>[1][] = [];
  member('steward', ['old', 'new'], { handle: (_method, handler) => void handlers.push(handler) });
  const call: Transport['call'] = async (to, _method, body) => (await handlers[0]?.(to, body, signal)) ?? body;
  expect(await member('host', ['old'], { call }).read()).toEqual(['new']);
  expect(await member('host', [], { call }).read()).toEqual(['new']);
  expect(await member('host', ['old'], { call }, true).read()).toEqual(['old']);
});

it('uses the local version if the steward is unreachable', async () => {
  const call = () => Promise.reject(new ShoalError('timeout', verbatim('no response')));
  expect(await member('host', ['old'], { call }).read()).toEqual(['old']);
});

it('cannot decrypt a value that was copied to another stack', () => {
  const { world, values } = member('steward', ['one']);
  expect(() => versionsOf(world, 'web', 'db').map((one) => values.decrypt({ ...one, stack: 'other' }))).toThrow();
});
