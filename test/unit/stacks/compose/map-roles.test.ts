import { describe, expect, it } from 'vitest';
import { mapCompose } from './map-compose.ts';

const withRoles = (roles: string) => mapCompose({ db: `x-shoal: { roles: ${roles} }` });

describe('x-shoal.roles', () => {
  it('declares role checks', () => {
    const { apps } = withRoles(
      '{ primary: { http: 8008/primary, interval: 500ms }, replica: { command: [is, 1], shared: true } }',
    );
    expect(apps.db?.spec.roles).toEqual([
      { name: 'primary', http: { port: 8008, path: '/primary' }, intervalMs: 500 },
      { name: 'replica', command: ['is', '1'], shared: true },
    ]);
  });

  it.each([
    ['{ tasks: { tcp: 1 } }', /^error .*roles\.tasks: .*not a role name/m],
    ['{ primary: { tcp: 1, http: 2 } }', /^error .*roles\.primary: .*exactly one/m],
    ['{ primary: { http: /primary } }', /^error .*roles\.primary\.http: .*8008\/primary/m],
    ['{ primary: { tcp: 1, every: 1s } }', /^error .*roles\.primary\.every: .*interval/m],
    ['{ primary: { tcp: 1, interval: 1ms } }', /^error .*roles/m],
    ['[primary]', /^error .*roles/m],
  ])('refuses %s', (roles, expected) => {
    expect(withRoles(roles).text).toMatch(expected);
  });
});
