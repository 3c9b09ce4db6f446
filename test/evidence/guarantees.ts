// The guarantees of docs/start/concepts.md. See "Guarantees" in README.md.

import type { NamedTest } from './named-test.ts';

export interface Guarantee {
  /** In Markdown, with links relative to `docs/start`. */
  readonly text: string;
  /** It must fail with the patch `test/planted/faults/guarantee-NAME.patch`. */
  readonly check: NamedTest;
}

export const guarantees: Readonly<Record<string, Guarantee>> = {
  'two-copies': {
    text: 'When Shoal confirms a change, two hosts have it on disk, unless only one is reachable.',
    check: 'sim/foundation/catalog/durability: has a change on two disks at the moment that',
  },
  capacity: {
    text: 'A host never reserves more memory or CPU than it has.',
    check: 'property/workloads/placement/ledger: never reserves more than the host has',
  },
  'start-first': {
    text: 'A new container is healthy before the old one stops, unless a volume, a fixed port or your settings prevent both from running.',
    check: 'sim/workloads/apps/rollouts: runs in batches, keeps all replicas ready',
  },
  'routing-first': {
    text: 'A planned stop first removes the replica from routing, and lets its requests end.',
    check: 'sim/traffic/network/network: keeps a replica running until its connections end',
  },
  rollback: {
    text: 'A failed deploy is undone, and Shoal records the reason. What it wrote to your data is not undone.',
    check: 'sim/workloads/apps/rollouts: a broken version',
  },
  'self-healing': {
    text: 'Shoal restarts failed containers, and replaces those of a lost host.',
    check: 'sim/foundation/hosts/hosts: a lost host',
  },
  'agent-restart': {
    text: 'Containers keep running while Shoal itself restarts or is upgraded.',
    check: 'sim/foundation/hosts/hosts: restarting agents',
  },
  'no-empty-volume': {
    text: 'A replica with a volume waits for its lost host instead of starting empty elsewhere. To avoid that wait, use [high availability](../data/high-availability.md).',
    check: 'sim/storage/volumes/volumes: keeps its replica waiting while it is',
  },
  partitions: {
    text: 'After a network partition, every write to a volume is either served, or in a copy that Shoal lists and keeps, unless a user has deleted it.',
    check: 'sim/storage/partitions/matrix: after a partition',
  },
  'one-instant': {
    text: 'A backup has all volumes of a replica from one instant, unless you choose `--backup-mode live`.',
    check: 'sim/storage/volumes/point-in-time: copies the volumes of a main container and a sidecar at one instant',
  },
  synchronous: {
    text: 'A highly available database never relaxes its replication by itself. Without a standby, it acknowledges no commit.',
    check: 'system/data/ha-supervisor: makes a single server the primary, which acknowledges no commit',
  },
  'catch-up': {
    text: 'When a host returns from a partition, it catches up with the others before it stops or deletes anything.',
    check: 'sim/foundation/catalog/returning: a steward that has missed a failover does not stop the new writer',
  },
  deletions: {
    text: 'A host that was away for any length of time [brings back nothing that was deleted](../hosts/maintenance.md#when-a-host-returns-after-a-long-time).',
    check: 'sim/foundation/catalog/long-absence: revives nothing',
  },
  encryption: {
    text: 'The container network never carries traffic between hosts in clear text.',
    check: 'system/traffic/dataplane/dataplane: sends nothing in clear text while the tunnel is down',
  },
  'bad-record': {
    text: 'One bad record fails alone, and does not hold up the others.',
    check: 'unit/foundation/catalog/steward: stores the other rows of a batch, nothing of a bad one',
  },
  'safe-pushes': {
    text: "A push never loosens a route's policy, or removes the mount of a volume that has data, until a user confirms its plan.",
    check: 'sim/stacks/deploys/risks: a push waits if',
  },
  'foreign-sources': {
    text: 'A template, a commit or an uploaded backup never acts with the rights of the user who deploys it.',
    check: 'sim/stacks/deploys/templates: asks about each new need of a template on every path',
  },
  grants: {
    text: 'A team starts nothing that needs more than its [grants](../people/teams.md#allow-host-options), unless a mesh admin approves it.',
    check: 'sim/tenancy/teams/approvals: does not roll a crashed app back to a version whose grant is gone',
  },
};
