import { describe, expect, it } from 'vitest';
import { actionsOf, may } from '../../../../agent/foundation/access/core/access.ts';
import type { AccessAction } from '../../../../protocol/foundation/actions.ts';
import { commandKinds } from '../../../../protocol/schemas/commands.ts';

const records = { get: () => undefined };
const admin = { id: 'admin', role: 'admin' } as const;
const guest = { id: 'grafana', role: 'guest' } as const;

describe('an admin', () => {
  it.each<AccessAction>(['read', 'stack.delete', 'member.evict', 'token.create', 'container.power', 'shell.open'])(
    'may %s, wherever',
    (action) => {
      expect(may(admin, action, { type: 'mesh' }, records)).toEqual({ ok: true });
      expect(may(admin, action, { type: 'app', stack: 'web', app: 'shop' }, records)).toEqual({ ok: true });
    },
  );

  it('may run every command', () => {
    expect(actionsOf(admin)).toEqual(expect.arrayContaining([...commandKinds]));
  });
});

describe('a guest', () => {
  it('may read and pull images, and nothing else', () => {
    expect(actionsOf(guest)).toEqual(['read', 'image.pull']);
  });

  it('gets a denial that names the required role', () => {
    expect(may(guest, 'app.deploy', { type: 'app', stack: 'web' }, records)).toEqual({
      ok: false,
      code: 'forbidden',
      reason: { code: 'access.admin-required', params: { action: 'app.deploy', actor: 'grafana' } },
    });
  });
});

/** An unknown role must never be allowed silently. */
it('denies an unknown role', () => {
  expect(may({ id: 'x', role: 'owner' as 'admin' }, 'read', { type: 'mesh' }, records).ok).toBe(false);
});
