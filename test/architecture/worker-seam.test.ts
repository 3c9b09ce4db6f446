import { expect, it } from 'vitest';
import { codeOf, sourcesIn } from './import-graph.ts';

/** The ways to find out whether a host, or the host that a token will add, is a worker. */
const ROLE_CHECKS = [
  /\bis(Local)?Worker(Host)?\b/,
  /\b(workerRoleOf|hasWorkers)\b/,
  /instanceof WorkerMesh/,
  /\[WORKER_LABEL\] [!=]==/,
  /\bstate\.workers\b/,
  /\bworker(Name)? ([!=]==|&&|\? )|!(\w+\.)?worker\b|\.worker\)/,
];

const checksRole = (code: string) => ROLE_CHECKS.some((pattern) => pattern.test(code));

/** The files that may check the role, by their reason. Before you add one, look for an ability in `host-abilities.ts`. */
const ALLOWED = {
  'turns the role into abilities, rules and lists of hosts': [
    'agent/foundation/hosts/admission-view.ts',
    'agent/foundation/hosts/core/host-abilities.ts',
    'agent/foundation/hosts/core/worker-rules.ts',
    'agent/foundation/hosts/host-changes.ts',
    'agent/foundation/hosts/mesh-view.ts',
    'agent/storage/volumes/core/worker-volumes.ts',
    'protocol/foundation/worker-labels.ts',
  ],
  'makes the transport, the calls and the catalog work for both kinds of host': [
    'agent/fleet/workers/core/parts/network.ts',
    'agent/fleet/workers/core/scope.ts',
    'agent/fleet/workers/index.ts',
    'agent/fleet/workers/member/worker-sessions.ts',
    'agent/fleet/workers/worker/uplinks.ts',
    'agent/foundation/catalog/index.ts',
    'agent/foundation/catalog/local-catalog.ts',
    'agent/foundation/hosts/index.ts',
    'agent/foundation/hosts/recovery-service.ts',
    'agent/foundation/mesh/calls.ts',
    'agent/foundation/mesh/core/apply.ts',
    'agent/foundation/mesh/core/mesh.ts',
    'agent/foundation/mesh/extension-points.ts',
    'agent/foundation/mesh/index.ts',
    'agent/foundation/mesh/libp2p/gate.ts',
    'agent/foundation/mesh/libp2p/transport.ts',
    'agent/foundation/mesh/mesh-service.ts',
    'agent/foundation/mesh/transport-fake.ts',
    'agent/foundation/mesh/worker/relay.ts',
  ],
  'gives a host its role when it joins': [
    'agent/cli/commands/fleet/host-add.ts',
    'agent/cli/commands/foundation/token-join.ts',
    'agent/cli/flags/join-token.ts',
    'agent/foundation/hosts/core/admission.ts',
    'agent/foundation/hosts/core/join-labels.ts',
    'agent/foundation/hosts/core/tokens.ts',
    'agent/foundation/hosts/join-service.ts',
    'agent/foundation/hosts/routes/token-command.ts',
    'agent/foundation/hosts/token-issuer.ts',
    'agent/tenancy/teams/core/own-hosts.ts',
  ],
  'stores the role, or starts the agent in it': [
    'agent/daemon/assemble.ts',
    'agent/daemon/data-dir.ts',
    'agent/daemon/enrol.ts',
    'agent/daemon/open-store.ts',
    'agent/daemon/rejoin.ts',
    'agent/daemon/start.ts',
    'agent/data/backups/mesh-restore/core/restored-records.ts',
  ],
  'shows the role to users, or words its advice by it': [
    'agent/cli/client/local-agent.ts',
    'agent/cli/commands/foundation/agent.ts',
    'agent/cli/commands/foundation/host.ts',
    'agent/cli/commands/foundation/user.ts',
    'agent/cli/commands/health/doctor.ts',
    'agent/cli/commands/workloads/drain.ts',
    'agent/data/backups/mesh-restore/core/match-containers.ts',
    'agent/data/backups/mesh-restore/report.ts',
    'agent/fleet/whatif/core/remedies.ts',
    'agent/foundation/hosts/create-api.ts',
    'agent/foundation/hosts/host-item.ts',
    'protocol/fleet/is-behind.ts',
  ],
  'does work that exists only for workers': [
    'agent/fleet/releases/worker-upgrades.ts',
    'agent/stacks/builds/execute-build.ts',
    'agent/storage/standbys/context.ts',
    'agent/storage/volumes/context.ts',
    'agent/workloads/runtime/define-assignments.ts',
    'agent/workloads/runtime/guarded-host-calls.ts',
  ],
  'reads the team that owns a worker': ['agent/images/blobs/worker-reads.ts', 'agent/tenancy/teams/core/transfers.ts'],
  'passes the role to the network service, or has only the labels of a host': [
    'agent/traffic/ingress/core/route-table.ts',
    'agent/traffic/network/core/desired-state.ts',
    'agent/traffic/network/core/network-state.ts',
    'agent/traffic/network/core/vxlan-rules.ts',
    'agent/traffic/network/core/worker-filter.ts',
    'agent/traffic/network/network-hosts.ts',
  ],
};

it.each([
  ['if (view.isWorker(hostId)) return;', true],
  ['hosts.filter(({ worker }) => worker === undefined)', true],
  ['hosts.filter((host) => !host.worker)', true],
  ['if (view.abilitiesOf(hostId).isTrusted) return;', false],
])('tells whether "%s" checks the role', (code, isCheck) => {
  expect(checksRole(code)).toBe(isCheck);
});

it('only the listed files ask whether a host is a worker', () => {
  const files = ['agent', 'protocol'].flatMap(sourcesIn).filter((file) => checksRole(codeOf(file)));
  expect(files.sort()).toEqual(Object.values(ALLOWED).flat().sort());
});
