import { expect, it } from 'vitest';
import { stackHealthOf } from '../../../../agent/stacks/deploys/core/stack-health.ts';
import { type AppFacts, appHealthOf } from '../../../../agent/traffic/ingress/core/app-health.ts';
import type { Health } from '../../../../protocol/schemas/foundation/health.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';

type Replica = AppFacts['containers'][number];

const app = { state: 'active', deployments: [{ replicas: 2 }] } as App;
const ready = { ready: true, phase: 'running', wanted: 'running', hostStatus: 'alive' } as const;
const pulling = { ready: false, phase: 'pulling' } as const;
const exiting = { ready: false, phase: 'backoff' } as const;
const stopped = { ready: false, phase: 'stopped', wanted: 'stopped' } as const;
const lost = { hostStatus: 'dead', hostFault: 'lost' } as const;
const noAgent = { hostStatus: 'dead', hostFault: 'agent-down' } as const;
const noDocker = { hostEngine: 'unreachable', hostFault: 'docker-down' } as const;
const isInMaintenance = () => true;

it.each<[Health, string, Partial<Replica>[], Partial<AppFacts>?]>([
  ['healthy', 'a user has stopped one replica', [ready, stopped]],
  ['degraded', 'a replica keeps crashing', [ready, ready], { isUnstable: true }],
  ['degraded', 'a replica is lost', [ready, lost]],
  ['degraded', 'one route fails', [ready, ready], { failing: 'some' }],
  ['down', 'all routes fail', [ready, ready], { failing: 'all' }],
  ['down', 'it has no containers', []],
  ['down', 'its hosts are lost during a deploy', [lost, lost], { isInMaintenance }],
  ['down', 'it exits', [exiting, pulling]],
  ['down', 'visitors fail during a deploy', [pulling, pulling], { isInMaintenance, failing: 'all' }],
  ['down', 'visitors fail while Docker is down', [noDocker, noDocker], { failing: 'all' }],
  ['unknown', 'only agents and Docker are down', [noAgent, noDocker]],
  ['unknown', 'one replica may have survived', [noAgent, lost]],
  ['starting', 'its image is being pulled', [pulling, pulling], { isInMaintenance }],
  ['stopped', 'a user has stopped it', [stopped, stopped]],
])('an app is %s if %s', (health, _, replicas, facts = {}) => {
  const containers = replicas.map((each, replica) => ({ ...ready, replica, ...each }) as Replica);
  expect(appHealthOf(app, { containers, ...facts }).health).toBe(health);
});

it.each<[Health, string, boolean, Partial<AppFacts>]>([
  ['scheduled', 'it is between two runs', false, {}],
  ['healthy', 'it runs', false, { containers: [ready as Replica] }],
  ['degraded', 'its last run has failed', false, { hasFailedRun: true }],
  ['stopped', 'a user has suspended it', true, { hasFailedRun: true }],
])('a cron job is %s if %s', (health, _, suspended, facts) => {
  const job = { ...app, mode: 'cron', cron: { suspended } } as App;
  expect(appHealthOf(job, { containers: [], ...facts }).health).toBe(health);
});

it.each<[Health, Health, Health]>([
  ['healthy', 'healthy', 'scheduled'],
  ['sleeping', 'sleeping', 'scheduled'],
  ['down', 'down', 'healthy'],
  ['degraded', 'healthy', 'down'],
  ['unknown', 'healthy', 'unknown'],
  ['healthy', 'healthy', 'stopped'],
])('a stack is %s if its site is %s and its worker is %s', (health, site, worker) => {
  expect(
    stackHealthOf([
      { health: site, urls: ['https://shop.test'] },
      { health: worker, urls: [] },
    ]),
  ).toBe(health);
});

it.each<[Health, Health[], Health]>([
  ['degraded', ['healthy'], 'down'],
  ['down', ['down'], 'healthy'],
  ['stopped', ['stopped'], 'healthy'],
  ['healthy', [], 'healthy'],
  ['down', [], 'down'],
])('a stack is %s if its apps are %j and its database is %s', (health, apps, database) => {
  const described = apps.map((each) => ({ health: each, urls: [] }));
  expect(stackHealthOf(described, [database])).toBe(health);
});
