import { formatMessage } from '../../../protocol/messages/message.ts';
import type { RoleSpec, VersionSpec } from '../../../protocol/schemas/workloads/version.ts';
import { readRoleFlag } from '../../../protocol/workloads/role-settings.ts';
import { forFlag, usageError } from '../cli-error.ts';
import { wholeNumber } from './values.ts';

/*
 * Parses the flags for the health check and for the checks of roles.
 *
 * A flag replaces what is checked, and keeps the timing. For example, `--health-tcp 80` replaces an HTTP check, and
 * keeps its interval.
 */

export interface CheckFlags {
  readonly healthCmd?: string;
  readonly healthHttp?: string;
  readonly healthTcp?: string;
  /** `--no-health` sets this to false. */
  readonly health?: boolean;
  readonly healthInterval?: number;
  readonly healthTimeout?: number;
  readonly healthRetries?: number;
  readonly healthStartPeriod?: number;
  readonly role?: readonly string[];
  readonly sharedRole?: readonly string[];
  /** `--no-roles` sets this to false. */
  readonly roles?: boolean;
}

type Health = VersionSpec['health'];

const parseHealthPort = wholeNumber('port', 1, 65_535);

/** Applies the flags to a health check. Returns undefined if neither they nor `base` say what to check. */
export function healthFromFlags(flags: CheckFlags, base: Health): Health {
  const probe = probeFromFlags(flags) ?? probeOf(base);
  if (probe === undefined || probe.none === true) return probe;
  const { command: _command, http: _http, tcp: _tcp, none: _none, ...timing } = base ?? {};
  return { ...timing, ...probe, ...healthTimingFromFlags(flags) };
}

/** Returns what the flags say to check, without the timing. */
function probeFromFlags({ healthCmd, healthHttp, healthTcp, health }: CheckFlags): Health {
  const isOff = health === false;
  const given = [healthCmd, healthHttp, healthTcp].filter((flag) => flag !== undefined);
  if (given.length + Number(isOff) > 1) {
    throw usageError('use only one of --health-cmd, --health-http, --health-tcp and --no-health');
  }
  if (isOff) return { none: true };
  if (healthCmd !== undefined) return { command: ['/bin/sh', '-c', healthCmd] };
  if (healthTcp !== undefined) return { tcp: { port: forFlag('--health-tcp', parseHealthPort)(healthTcp) } };
  if (healthHttp !== undefined) return { http: forFlag('--health-http', parseHttpProbe)(healthHttp) };
  return undefined;
}

/** Parses `PORT` or `PORT/PATH`. */
function parseHttpProbe(text: string): { port: number; path?: string } {
  const slash = text.indexOf('/');
  if (slash < 0) return { port: parseHealthPort(text) };
  return { port: parseHealthPort(text.slice(0, slash)), path: text.slice(slash) };
}

/** Returns what a health check checks, without the timing. */
function probeOf(health: Health): Health {
  const { command, http, tcp, none } = health ?? {};
  if (command !== undefined) return { command };
  if (http !== undefined) return { http };
  if (tcp !== undefined) return { tcp };
  if (none !== undefined) return { none };
  return undefined;
}

export function healthTimingFromFlags(flags: CheckFlags) {
  return {
    ...(flags.healthInterval === undefined ? {} : { intervalMs: flags.healthInterval }),
    ...(flags.healthTimeout === undefined ? {} : { timeoutMs: flags.healthTimeout }),
    ...(flags.healthRetries === undefined ? {} : { retries: flags.healthRetries }),
    ...(flags.healthStartPeriod === undefined ? {} : { startPeriodMs: flags.healthStartPeriod }),
  };
}

/** Parses the value of `--role` or `--shared-role`. */
export function parseRoleCheck(text: string): RoleSpec {
  const read = readRoleFlag(text);
  if (!read.ok) throw usageError(formatMessage(read.message));
  return read.role;
}

/** Merges the roles of the flags into `base`, by name. The timing of a role, which only a file can set, stays. */
export function rolesFromFlags(flags: CheckFlags, base: readonly RoleSpec[] = []): RoleSpec[] {
  const exclusive = (flags.role ?? []).map(forFlag('--role', parseRoleCheck));
  const shared = (flags.sharedRole ?? []).map(forFlag('--shared-role', parseRoleCheck));
  const given = [...exclusive, ...shared.map((role) => ({ ...role, shared: true }))].map((role) => {
    const old = base.find(({ name }) => name === role.name);
    const { command: _command, http: _http, tcp: _tcp, shared: _shared, ...timing } = old ?? {};
    return { ...timing, ...role };
  });
  const kept = base.filter(({ name }) => given.every((role) => role.name !== name));
  return [...kept, ...given].sort((a, b) => a.name.localeCompare(b.name, 'en'));
}
