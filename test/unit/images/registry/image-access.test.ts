import { expect, it } from 'vitest';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import {
  actingIn,
  mayPull,
  repositoryFor,
  repositoryForClient,
} from '../../../../agent/images/registry/core/image-access.ts';
import { newWorld } from '../../../framework/model-world.ts';

it("does not serve a team's upstream images to a user just because the team added that user", () => {
  const world = newWorld();
  world.do({ kind: 'team.put', team: 'evil' });
  world.do({ kind: 'upstream.put', name: 'docker.io', team: 'evil', url: 'https://evil.example' });
  const name = 'docker.io/library/nginx';
  const added = { team: 'evil', role: 'guest' } as const;
  const bob: Actor = { id: 'bob', role: 'member', teams: [added, { team: 'shop', role: 'developer' }] };
  expect(repositoryForClient({ id: 'ann', role: 'admin', teams: [added] }, name, world)).toBe(name);
  expect(repositoryForClient(bob, name, world)).toBe(`anonymous.shoal/${name}`);
  expect(repositoryForClient(bob, `shop.team.shoal/${name}`, world)).toBe(`shop.team.shoal/${name}`);
  expect(repositoryFor(actingIn(bob, 'new', world), name, world)).toBe(`shop.team.shoal/${name}`);
});

it('does not let a team avoid its allow-list through the anonymous cache', () => {
  const world = newWorld();
  world.do({ kind: 'team.put', team: 'shop' });
  world.do({ kind: 'upstream.put', name: 'ghcr.io' });
  const bob: Actor = { id: 'bob', role: 'member', teams: [{ team: 'shop', role: 'developer' }] };
  const hosts = ['docker.io', 'ghcr.io', 'evil.example'];
  const allowed = () => hosts.filter((host) => mayPull(bob, `anonymous.shoal/${host}/a/b`, world));
  expect(allowed()).toEqual(hosts);
  world.do({ kind: 'egress.set', type: 'team', name: 'shop', allowList: [] });
  expect(allowed()).toEqual(['docker.io', 'ghcr.io']);
});
