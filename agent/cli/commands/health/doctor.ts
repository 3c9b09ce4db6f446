import { existsSync, globSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Command } from 'commander';
import { apiPath } from '../../../../protocol/api-client.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import { isBehind } from '../../../../protocol/host-problems.ts';
import { isAwaitedRoute } from '../../../../protocol/route-ports.ts';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import { WAS_REACHABLE_LABEL } from '../../../../protocol/schemas/foundation/reachability.ts';
import type { HostImageUsage } from '../../../../protocol/schemas/images/image.ts';
import { PINNED_SHARE_MAX } from '../../../../protocol/schemas/images/image.ts';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import type { DanglingReference } from '../../../../protocol/schemas/tenancy/dangling-reference.ts';
import type { Certificate } from '../../../../protocol/schemas/traffic/certificate.ts';
import type { IngressStatus } from '../../../../protocol/schemas/traffic/ingress.ts';
import type { NetworkCheck } from '../../../../protocol/schemas/traffic/network.ts';
import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { backupChecks } from '../../backup-checks.ts';
import { certificateWarningsOf } from '../../certificate-warnings.ts';
import { CliError, nextStep } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import { hostSettings } from '../../client/host-settings.ts';
import { isLocalWorker, localAgent } from '../../client/local-agent.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import { listWithPorts } from '../../deploy-routes.ts';
import { dnsChecks } from '../../dns-checks.ts';
import { configureEngine, readIfExists } from '../../engine/configure.ts';
import { readEngineInfo } from '../../engine/engine-info.ts';
import type { MeshRegistry } from '../../engine/pull-path.ts';
import { pullPathOf } from '../../engine/pull-path.ts';
import type { Session } from '../../session.ts';
import { storageProblems } from '../../storage-problems.ts';
import { formatBytes, printableLine } from '../../view/format.ts';
import { hostStatusText } from '../../view/host-status.ts';
import { PAUSED_WORK, RESUME_HINT } from '../../view/restore-pause.ts';

/** A host's image store is reported when its pinned images reach this share of their limit. */
const ALMOST_FULL = 0.9;
const CATALOG_ALMOST_FULL = 0.8;

/** The result of one check. */
interface Check {
  readonly ok: boolean;
  /** Marks a passed check that found something which may be intended. */
  readonly isWarning?: boolean;
  readonly what: string;
  readonly next?: string;
}

const NFTABLES_BACKEND: Check = {
  ok: false,
  what: "Docker's experimental nftables backend drops the traffic between Shoal's containers",
  next: 'remove firewall-backend from /etc/docker/daemon.json and restart Docker',
};

const ON_WORKER: Check = {
  ok: true,
  what: 'this host is a worker: run shoal doctor on a full member to check the mesh',
};

export const doctorCommands: CommandModule = { add: addDoctor };

function addDoctor(program: Command, handle: Handle): void {
  const doctor = program
    .command('doctor')
    .description('Diagnose the connection to the mesh, its hosts, the container network and the local Docker engine');
  doctor.option(
    '--configure-engine',
    "Configure the local Docker engine so that 'docker pull' goes through the mesh (requires root)",
  );
  doctor.option(
    '--bundle [file]',
    'Save the versions, health, events and service logs of all hosts, without secrets, as a .tar.gz file for a bug report',
  );
  handle(doctor, runDoctor);
}

/** Returns a failed check for each address that bin/shoal-ports could not reserve. Only root on a host can see them. */
const portChecks = () =>
  globSync('*/error', { cwd: '/run/shoal-ports' }).map((file) => ({
    ok: false,
    what: `${dirname(file)} is not reserved for the agent, so a local account could capture tokens there`,
    next: `read /run/shoal-ports/${file}, stop any program on that address (ss -tanp), then run: systemctl restart shoal`,
  }));

async function runDoctor(
  session: Session,
  flags: { readonly configureEngine?: boolean; readonly bundle?: string | true },
): Promise<void> {
  const api = await session.api();
  const { env } = session.io;
  const isOnWorker = isLocalWorker(env) && api.transport.target.urls.every((url) => localAgent(env).isOwn(url));
  const checks: Check[] = isOnWorker
    ? [ON_WORKER, ...portChecks(), ...(await memberChecks(api))]
    : [
        ...localChecks(api),
        ...portChecks(),
        ...(await engineChecks(session, flags.configureEngine === true)),
        ...(await memberChecks(api)),
        ...(await meshChecks(api)),
      ];
  if (flags.bundle !== undefined)
    return (await import('../../support-bundle.ts')).saveSupportBundle(session, flags.bundle, checks);
  if (session.options.json === true) session.json(checks);
  else {
    for (const { ok, isWarning, what, next } of checks) {
      const passed = isWarning ? session.paint('busy', 'warn') : session.paint('good', 'ok  ');
      session.print(`${ok ? passed : session.paint('bad', 'FAIL')} ${printableLine(what)}`);
      if (!ok && next !== undefined) session.print(`     next: ${next}`);
    }
  }
  const failed = checks.filter((check) => !check.ok).length;
  if (failed > 0) throw new CliError(exitCodes.failed, `${failed} of ${checks.length} checks failed`);
}

function localChecks({ transport }: Api): Check[] {
  const { target } = transport;
  return [
    { ok: true, what: `mesh: ${target.urls.map((url) => transport.endpointOf(url)).join(', ')} (${target.source})` },
    {
      ok: target.token !== undefined,
      what: target.token === undefined ? 'no token' : 'token found',
      next: 'shoal context set NAME --api URL --token-file FILE',
    },
  ];
}

/** Checks whether the local Docker engine, if there is one, pulls through the mesh. */
async function engineChecks({ io }: Session, shouldConfigure: boolean): Promise<Check[]> {
  const env = hostSettings(io.env);
  const socket = env.DOCKER_HOST?.replace(/^unix:\/\//, '') ?? env.SHOAL_DOCKER_SOCKET ?? '/var/run/docker.sock';
  if (!existsSync(socket) || !statSync(socket).isSocket()) {
    if (shouldConfigure) throw new CliError(exitCodes.notFound, `no Docker engine found at ${socket}`);
    return [{ ok: true, what: 'no local Docker engine (the CLI does not need one)' }];
  }
  const mesh: MeshRegistry = {
    registry: `http://${env.SHOAL_REGISTRY_LISTEN ?? '127.0.0.1:5000'}`,
    mirror: `http://${env.SHOAL_MIRROR_LISTEN ?? '127.0.0.1:5001'}`,
  };
  try {
    const engine = await readEngineInfo(socket);
    // Only a host has a name. Any backend is fine on a client.
    if (engine.hasNftablesBackend && env.SHOAL_NAME !== undefined && env.SHOAL_NETWORK !== 'off' && !shouldConfigure)
      return [NFTABLES_BACKEND];
    const path = pullPathOf(engine, mesh, readIfExists);
    const name = `local Docker ${engine.version} with ${engine.hasContainerdStore ? 'the containerd image store' : 'a graph driver'}`;
    const registries = path.kind === 'hosts-toml' ? 'all registries' : 'Docker Hub';
    const configured = `${name}: pulls from ${registries} go through the mesh (${path.file})`;
    if (path.isConfigured) return [{ ok: true, what: configured }];
    const listener = path.kind === 'hosts-toml' ? 'SHOAL_REGISTRY_LISTEN' : 'SHOAL_MIRROR_LISTEN';
    if (env[listener] === 'off') {
      const next = `set ${listener} in /etc/shoal/env, then run: systemctl restart shoal`;
      return [{ ok: !shouldConfigure, what: `${name} cannot pull through the mesh: ${listener} is off`, next }];
    }
    if (!shouldConfigure) {
      const next = 'To change that, run: shoal doctor --configure-engine';
      return [
        {
          ok: true,
          what: `${name}: deploys pull through the mesh, but 'docker pull' from other registries does not. ${next}`,
        },
      ];
    }
    const next = configureEngine(path, mesh);
    return [{ ok: next === '', what: `${configured}; configuration written`, next }];
  } catch (error) {
    if (error instanceof CliError) throw error;
    const why = error instanceof Error ? error.message : String(error);
    return [
      { ok: false, what: `the Docker engine at ${socket} is not responding: ${why}`, next: 'systemctl status docker' },
    ];
  }
}

async function memberChecks(api: Api): Promise<Check[]> {
  return Promise.all(
    api.transport.target.urls.map(async (url): Promise<Check> => {
      const next = 'check the agent on that host: systemctl status shoal';
      try {
        const { status, text } = await api.transport.probe(url, apiPath('isReady'));
        if (status === 200) return { ok: true, what: `${url.origin} is ready`, next };
        return { ok: false, what: `${url.origin} is not ready: ${detailIn(text)}`, next };
      } catch (error) {
        return {
          ok: false,
          what: `${url.origin} is not responding: ${error instanceof Error ? error.message : ''}`,
          next,
        };
      }
    }),
  );
}

/** Checks a host's space for images. Without space, it cannot start containers whose images it does not have yet. */
function storageChecks({ hostName, pinnedBytes, quotaBytes, diskFreeBytes }: HostImageUsage): Check[] {
  if (diskFreeBytes === 0) {
    return [
      {
        ok: false,
        what: `host ${hostName} has no space for images: less than 1 GiB of disk is free`,
        next: 'free disk space on that host',
      },
    ];
  }
  const limitBytes = quotaBytes * PINNED_SHARE_MAX;
  if (pinnedBytes < limitBytes * ALMOST_FULL) return [];
  const detail = `the image store of host ${hostName} is almost full: ${formatBytes(pinnedBytes)} of ${formatBytes(limitBytes)} pinned`;
  return [
    {
      ok: false,
      what: detail,
      next: 'shoal image ls   (then remove images, or raise SHOAL_IMAGES_QUOTA on that host)',
    },
  ];
}

const behindCheck = ({ name, agentVersion }: Host): Check => ({
  ok: true,
  isWarning: true,
  what: `worker ${name} is behind: it runs ${agentVersion}, and gets no replica that needs a newer release. If it is online, run shoal mesh upgrade again`,
});

function natChecks({ name, isBehindNat, labels }: Host): Check[] {
  if (!isBehindNat) return [];
  if (labels[WAS_REACHABLE_LABEL] !== 'true')
    return [
      { ok: true, what: `host ${name} is behind NAT: it serves HTTP routes only if an ingress selector matches it` },
    ];
  const what =
    `host ${name} was reachable, and now counts as behind NAT. It keeps serving HTTP routes, but DNS zones leave it out unless an ` +
    'ingress selector matches it. Open its mesh ports to all hosts. If it is meant to be behind NAT, set SHOAL_BEHIND_NAT=yes on it';
  return [{ ok: true, isWarning: true, what }];
}

function catalogChecks(fullness = 0): Check[] {
  if (fullness < CATALOG_ALMOST_FULL) return [];
  const what = `the catalog is ${Math.round(fullness * 100)}% full: at 100%, new images and versions are refused`;
  return [{ ok: false, what, next: 'shoal image ls   (then remove unused images and apps, or set retention rules)' }];
}

function volumeChecks({
  stack,
  name,
  status,
  standby,
  detail = `volume ${stack}/${name} is ${status}`,
}: Volume): Check[] {
  const isUsable = status !== 'missing' && status !== 'unreachable';
  const problems = [
    ...(isUsable ? [] : [detail]),
    ...(standby?.detail && standby.volumes[0] === name ? [standby.detail] : []),
  ];
  return problems.map((what) => ({ ok: false, what, next: `shoal volume show ${stack}/${name}` }));
}

const referenceCheck = ({ stack, app, kind, name }: DanglingReference): Check => ({
  ok: false,
  what: `app ${stack}/${app} refers to the missing ${kind} ${name}`,
  next: `${kind === 'version' || kind === 'file' ? '' : `create the ${kind} again, or `}deploy a new version of ${stack}/${app}`,
});

/** Checks the proxies that have something to serve. A host that is down has already failed another check. */
function ingressChecks({ hosts }: IngressStatus): Check[] {
  const checks = hosts
    .filter(({ state }) => state === 'serving' || state === 'failed')
    .map(({ hostName, state, detail }) => ({
      ok: state === 'serving',
      what: `ingress on ${hostName}: ${detail ?? state}`,
      next: 'shoal route hosts',
    }));
  for (const { detail } of hosts.flatMap(({ warnings = [] }) => warnings))
    checks.push({ ok: false, what: detail, next: 'shoal cert ls' });
  if (hosts.some(({ selected }) => selected)) return checks;
  return [
    ...checks,
    { ok: false, what: 'no host matches the ingress selector', next: 'shoal setting set ingress --unset selector' },
  ];
}

/** Reports failing routes, closed ports, skipped replicas, and each way around an access policy once. */
function routeChecks(routes: readonly Route[]): Check[] {
  const warning = (what: string): Check => ({ ok: true, isWarning: true, what });
  const bypasses = new Set(routes.flatMap(({ warnings = [] }) => warnings.map(({ detail }) => detail)));
  const checks = routes.flatMap((route): Check[] => {
    const { id, stack, app, problem, portWarning, endpointWarning } = route;
    const failure = (what: string): Check => ({ ok: false, what, next: `shoal route show ${id}` });
    const skipped = endpointWarning ? [failure(endpointWarning.detail)] : [];
    if (problem) return [failure(`app ${stack}/${app} is degraded: ${problem.detail}`), ...skipped];
    return portWarning ? [(isAwaitedRoute(route) ? failure : warning)(portWarning.detail), ...skipped] : skipped;
  });
  return [...checks, ...[...bypasses].map(warning)];
}

/** Fails only for a route whose ACME order has failed. Using the mesh's CA may be intended. */
function certificateChecks(routes: readonly Route[], certificates: readonly Certificate[]): Check[] {
  const named = new Set(routes.map(({ certificateWarning }) => certificateWarning?.name));
  // The console's name and the wildcard of the ingress domain have no route.
  const others = certificates.filter(({ name, order }) => order?.detail && !named.has(name));
  return [
    ...certificateWarningsOf(routes).map(({ kind, text: what }) =>
      kind === 'order-failed'
        ? { ok: false, what, next: 'fix the cause; to retry at once: shoal cert retry' }
        : { ok: true, isWarning: true, what },
    ),
    ...others.map(({ name, order }) => ({ ok: true, isWarning: true, what: `${name}: ${order?.detail}` })),
  ];
}

/** Returns the detail of a problem document, or the start of any other response. */
function detailIn(text: string): string {
  try {
    const { detail } = JSON.parse(text);
    if (typeof detail === 'string') return detail;
  } catch {
    // The response is not from a Shoal agent.
  }
  return text.slice(0, 200);
}

/** Skips a check that needs a mesh-wide role, so that the others still run. */
async function ifPermitted<T>(response: Promise<T>, empty: NoInfer<T>): Promise<T> {
  try {
    return await response;
  } catch (error) {
    if (error instanceof CliError && ['forbidden', 'not-found'].includes(error.problem?.code ?? '')) return empty;
    throw error;
  }
}

/** Returns the probes of the connected host, and the problems that hosts report about themselves if no probe has named them. */
function networkChecks(checks: readonly NetworkCheck[], hosts: readonly Host[]): Check[] {
  const reported = hosts.flatMap(({ name, networkProblem: problem }) =>
    problem === undefined || checks.some(({ hostName, detail }) => hostName === name && detail.includes(problem.detail))
      ? []
      : { ok: false, what: `network of ${name}: ${problem.detail}`, next: `on ${name}: journalctl -u shoal-network` },
  );
  return [
    ...checks.map(({ ok, isWarning, detail }) => ({ ok, ...(isWarning && { isWarning }), what: detail })),
    ...reported,
  ];
}

async function meshChecks(api: Api): Promise<Check[]> {
  try {
    const [mesh, hosts] = await Promise.all([api.call('getMesh'), api.list('listHosts')]);
    if (mesh.evicted) return [{ ok: false, what: `${mesh.hostName} was evicted`, next: nextStep('evicted') }];
    const routes = await listWithPorts(api, {});
    const found = await ifPermitted(api.call('checkMesh'), { controllers: [], network: [], references: [] });
    return [
      ...hosts.map((host) => ({
        ok: host.status === 'alive' && host.engine.state === 'ready',
        what: `host ${host.name}: ${hostStatusText(host)}${host.status === 'left' ? '' : `, engine ${host.engine.state}`}`,
        next: `shoal host show ${host.name}`,
      })),
      ...hosts.flatMap(natChecks),
      ...hosts.filter((host) => isBehind(host, hosts)).map(behindCheck),
      ...found.controllers.map(({ hostName, detail }) => ({
        ok: false,
        what: detail,
        next: `on ${hostName}: journalctl -u shoal`,
      })),
      ...(mesh.pausedAt ? [{ ok: false, what: `${PAUSED_WORK} are paused since the restore`, next: RESUME_HINT }] : []),
      ...catalogChecks(mesh.catalogFullness),
      ...(await ifPermitted(api.call('getImageStorage'), { hosts: [] })).hosts.flatMap(storageChecks),
      ...(await storageProblems(api)).map((problem) => ({ ok: false, ...problem })),
      ...(await backupChecks(api)),
      ...networkChecks(found.network, hosts),
      ...ingressChecks(await api.call('getIngress')),
      ...(await dnsChecks(api)),
      ...routeChecks(routes),
      ...certificateChecks(routes, await ifPermitted(api.list('listCertificates'), [])),
      ...(await api.list('listVolumes')).flatMap(volumeChecks),
      ...found.references.map(referenceCheck),
    ];
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    return [
      {
        ok: false,
        what: `cannot query the mesh: ${error.message}`,
        ...(error.next === '' ? {} : { next: error.next }),
      },
    ];
  }
}
