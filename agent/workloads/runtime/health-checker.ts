import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { ListeningPorts } from '../../../protocol/schemas/traffic/route-health.ts';
import type { HealthSpec, RoleSpec } from '../../../protocol/schemas/workloads/version.ts';
import type { BriefPauses } from '../../foundation/docker/brief-pauses.ts';
import type { Engine, EngineContainer, Exec } from '../../foundation/docker/engine.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import type { ContainerIdentity } from './core/container.ts';
import { isRefused } from './core/explain-check.ts';
import { healthDefaults } from './core/health-check.ts';
import type { ContainerEvent } from './core/messages.ts';
import { type RoleOutcome, roleDefaults } from './core/roles.ts';
import { decodeAddresses, labelKeys } from './labels.ts';
import { PROBE_BODY_BYTES, type ProbeResult, type Prober, type ProbeTarget } from './prober.ts';

/** Limit on concurrent checks. Further checks are queued. */
const CHECKS_MAX = 64;
/** The address to check for a container on the host network. */
const LOOPBACK = '127.0.0.1';

export interface HealthCheckerDeps {
  readonly teamOf?: ((stack: string) => string | undefined) | undefined;
  readonly engine: Pick<Engine, 'inspect' | 'exec'>;
  readonly clock: Clock;
  readonly prober: Prober;
  readonly briefPauses?: BriefPauses | undefined;
  readonly onResult: (identity: ContainerIdentity, event: ContainerEvent) => void;
}

/** Identifies the container and the run to check. */
export interface Check {
  readonly engineId: string;
  readonly runMs: number;
}

/** A probe result in which `isHealthy` is undefined if the check was inconclusive. */
type CheckResult = Pick<ProbeResult, 'detail'> & {
  readonly isHealthy: boolean | undefined;
  readonly listening?: ListeningPorts | undefined;
};

/** Runs HTTP and TCP health checks, and role checks. `core/` schedules them and evaluates their results. */
export class HealthChecker {
  readonly #deps: HealthCheckerDeps;
  readonly #limiter = new Limiter(CHECKS_MAX);
  readonly #stopped = new AbortController();
  /** Container addresses, cached per run because a restart can change the address. */
  readonly #addresses = new Map<string, { readonly runMs: number; readonly address: string }>();

  constructor(deps: HealthCheckerDeps) {
    this.#deps = deps;
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Runs one check and reports the result as a `checked` event, whether it passes or fails. */
  check(identity: ContainerIdentity, { engineId, runMs }: Check): void {
    const probe = () => this.#probe(identity, { engineId, runMs }, identity.spec.health ?? {});
    void this.#run(identity, probe, ({ isHealthy }) => isHealthy === true).then(({ isHealthy, detail, listening }) => {
      if (!this.#stopped.signal.aborted)
        this.#deps.onResult(identity, { type: 'checked', runMs, isHealthy, detail, listening });
    });
  }

  /** Runs one role check. */
  checkRole(identity: ContainerIdentity, check: Check, role: RoleSpec): Promise<RoleOutcome> {
    const { command, timeoutMs = roleDefaults.timeoutMs } = role;
    const run = async (): Promise<RoleOutcome> => {
      if (command !== undefined) return this.#runCommand(check, command, timeoutMs);
      const { isHealthy, detail } = await this.#probe(identity, check, { ...role, timeoutMs }, isSuccess);
      if (isHealthy === undefined) return 'skipped';
      if (isHealthy) return 'passed';
      return detail.code === 'runtime.check-timeout' ? 'timed-out' : 'failed';
    };
    return this.#run(identity, run, (outcome) => outcome === 'passed');
  }

  /** A check does not count if a copy of a volume has paused one of the replica's containers meanwhile. */
  #run<T>(
    { stack, containerId }: ContainerIdentity,
    check: () => Promise<T>,
    isPass: (result: T) => boolean,
  ): Promise<T> {
    const { briefPauses, teamOf } = this.#deps;
    const limited = () => this.#limiter.run(check, teamOf?.(stack));
    return (
      briefPauses?.undisturbed(({ labels }) => labels[labelKeys.container] === containerId, limited, isPass) ??
      limited()
    );
  }

  /** Drops the cached address of a removed container. */
  forget(engineId: string): void {
    this.#addresses.delete(engineId);
  }

  /** Docker runs only one check per container, so the agent starts the commands of roles itself. */
  async #runCommand({ engineId }: Check, command: readonly string[], timeoutMs: number): Promise<RoleOutcome> {
    const { engine, clock } = this.#deps;
    const timeout = Promise.withResolvers<undefined>();
    const starting = new AbortController();
    const cancel = clock.after(timeoutMs, () => {
      starting.abort();
      timeout.resolve(undefined);
    });
    try {
      const exec = await engine.exec(engineId, { command, tty: false, cols: 80, rows: 24 }, starting.signal);
      exec.endInput();
      const exitCode = await Promise.race([exitCodeOf(exec), timeout.promise]);
      if (exitCode === undefined) await exec.kill();
      if (exitCode === 0) return 'passed';
      return exitCode === undefined && starting.signal.aborted ? 'timed-out' : 'failed';
    } catch {
      // Docker is down, or the container is paused or has just exited. All of these are reported elsewhere.
      return 'skipped';
    } finally {
      cancel();
    }
  }

  async #probe(
    { spec }: ContainerIdentity,
    check: Check,
    health: HealthSpec,
    passesByDefault = isSuccessOrRedirect,
  ): Promise<CheckResult> {
    const { prober } = this.#deps;
    const { signal } = this.#stopped;
    try {
      const address = await this.#addressOf(spec, check);
      if (address === undefined) return { isHealthy: false, detail: msg('runtime.check-no-address') };
      const target = targetOf(health, address, passesByDefault);
      if (target === undefined) return { isHealthy: true, detail: msg('runtime.check-none') };
      const found = await prober.probe(target, health.timeoutMs ?? healthDefaults.timeoutMs, signal);
      return found.isHealthy ? found : await this.#examine(check, found);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      return { isHealthy: false, detail: error.codedMessage };
    }
  }

  /** Looks for the cause of a failed probe. */
  async #examine({ engineId }: Check, failed: ProbeResult): Promise<CheckResult> {
    const { engine, prober } = this.#deps;
    const { state, pid } = (await engine.inspect(engineId, this.#stopped.signal)) ?? {};
    // A container paused by `docker pause` or `docker commit` cannot respond, but is not unhealthy.
    if (state === 'paused') return { isHealthy: undefined, detail: msg('runtime.check-paused') };
    if (pid === undefined || !isRefused(failed.detail)) return failed;
    return { ...failed, listening: await prober.listeningPorts(pid) };
  }

  async #addressOf(spec: ContainerIdentity['spec'], { engineId, runMs }: Check): Promise<string | undefined> {
    const known = this.#addresses.get(engineId);
    if (known?.runMs === runMs) return known.address;
    const container = await this.#deps.engine.inspect(engineId, this.#stopped.signal);
    const address = probeAddressOf(spec, container);
    if (address !== undefined) this.#addresses.set(engineId, { runMs, address });
    return address;
  }
}

/**
 * Returns the address to probe, if the container has one. A host cannot reach the macvlan address of its own container, so the
 * address in the label comes first.
 */
export const probeAddressOf = (
  { networkMode }: ContainerIdentity['spec'],
  container: EngineContainer | undefined,
): string | undefined =>
  (container && (decodeAddresses(container).address ?? container.address)) ||
  (networkMode === 'host' ? LOOPBACK : undefined);

/** Discards the output. A command that floods it gives undefined. */
async function exitCodeOf(exec: Exec): Promise<number | undefined> {
  let sizeBytes = 0;
  for await (const { bytes } of exec.output) {
    sizeBytes += bytes.length;
    if (sizeBytes > PROBE_BODY_BYTES) return undefined;
  }
  return exec.exitCode();
}

const isSuccessOrRedirect = (code: number): boolean => code >= 200 && code < 400;
/** A redirect does not give a role, because standbys often redirect to their primary. */
const isSuccess = (code: number): boolean => code >= 200 && code < 300;

function targetOf(
  { http, tcp }: HealthSpec,
  address: string,
  passesByDefault: (code: number) => boolean,
): ProbeTarget | undefined {
  if (tcp !== undefined) return { kind: 'tcp', address, port: tcp.port };
  if (http === undefined) return undefined;
  const { port, path = '/', host, status, bodyIncludes } = http;
  const isExpectedStatus = (code: number) => status?.includes(code) ?? passesByDefault(code);
  return { kind: 'http', address, port, path, host, isExpectedStatus, bodyIncludes };
}
