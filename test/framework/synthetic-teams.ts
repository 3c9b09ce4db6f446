import { hostA, hostB, type World } from './model-world.ts';

/** Adds the team `retail`, with members, a domain, a grant, a private host and a request for another. */
export function addSampleTeam(world: World): void {
  const team = 'retail';
  const createdAt = '2030-01-01T00:00:00.000Z';
  world.apply(
    ['mei', 'omar'].map((name, index) => ({
      key: `users/${name}`,
      value: { name, id: String(index).repeat(32), role: 'member', createdAt },
    })),
  );
  world.do({ kind: 'team.put', team, owner: 'mei', description: 'Runs the online shop' });
  world.do({ kind: 'membership.put', team, user: 'omar', role: 'developer' });
  world.do({ kind: 'owner.set', type: 'domain', name: 'retail.example.com', team, from: null });
  world.do({ kind: 'owner.claim', type: 'cluster', name: 'vault', team });
  world.do({ kind: 'cluster.put', cluster: 'vault', selector: [] });
  world.do({ kind: 'grant.set', team, cluster: 'vault', privileges: ['low-ports', 'nfs'] });
  world.do({ kind: 'cluster.add-host', cluster: 'vault', hostId: hostA });
  world.do({ kind: 'cluster.request-host', cluster: 'vault', hostId: hostB });
}
