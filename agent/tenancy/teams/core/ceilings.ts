import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { formatBytes, parseBytes } from '../../../../protocol/units.ts';
import type { ContainerOptions } from '../../../../protocol/workloads/container-options.ts';
import { extrasWithPointers } from '../../../../protocol/workloads/extra-containers.ts';

const UNLIMITED = Number.POSITIVE_INFINITY;
const PIDS_MAX = 16_384;
/** Twice Docker's default, and far below the agent's weight. */
const CPU_SHARES_MAX = 2_048;
/** What browsers in containers ask for. A container with a higher memory limit can have that much. */
const TMPFS_BYTES_MAX = 2 * 1024 ** 3;
/** The kernel's default for a tmpfs without a size. */
const TMPFS_PERCENT_MAX = 50;

/** The other ulimits, such as `memlock` and `nproc`, cannot take a container past its memory and process limits. */
const ULIMITS_MAX: Readonly<Record<string, number>> = {
  nofile: 1_048_576,
  // 20 stands for a nice value of 0.
  nice: 20,
  // The kernel counts these two for a user ID, which containers share.
  msgqueue: 8 * 1024 ** 2,
  sigpending: 65_536,
};

/** The sysctls that affect only a container's own sockets and memory, each with its highest value. */
const SYSCTLS: readonly (readonly [name: RegExp, max: number])[] = [
  [/^net\.(core\.somaxconn|ipv4\.tcp_max_syn_backlog|unix\.max_dgram_qlen)$/, 65_536],
  [/^net\.ipv4\.tcp_[rw]mem$/, 32 * 1024 ** 2],
  [/^net\.ipv4\.(ip_(local_port_range|local_reserved_ports|unprivileged_port_start)|ping_group_range)$/, UNLIMITED],
  [/^net\.ipv4\.tcp_(keepalive_(time|intvl|probes)|fin_timeout|syn_retries|synack_retries|retries2)$/, UNLIMITED],
  [/^net\.ipv4\.tcp_(syncookies|tw_reuse|fastopen|mtu_probing|slow_start_after_idle|notsent_lowat)$/, UNLIMITED],
  [/^kernel\.(shmmax|shmall|shmmni|shm_rmid_forced|domainname)$/, UNLIMITED],
];
const NO_IPV6_ON_WIRE = /^net\.ipv6\.conf\.(\w+\.disable_ipv6=1|lo\.disable_ipv6=0)$/;

/** An option that takes more from a container's neighbours than a team may without a grant. */
interface Excess {
  readonly pointer: string;
  /** The option and its value, as `NAME=VALUE`. */
  readonly setting: string;
  readonly detail: Message;
}

/** Lists the options of all containers of a spec that are above their ceilings, or not on the allow-list. */
export const excessesOf = (spec: VersionSpec, defaultMemoryBytes: number | undefined): Excess[] => [
  ...containerExcesses(spec, '/spec', spec.memoryBytes ?? defaultMemoryBytes),
  ...extrasWithPointers(spec).flatMap(({ extra, pointer }) =>
    containerExcesses(extra, pointer, extra.memoryBytes ?? defaultMemoryBytes),
  ),
];

function containerExcesses(options: ContainerOptions, pointer: string, memoryLimitBytes = 0): Excess[] {
  const tmpfsBytes = Math.max(memoryLimitBytes, TMPFS_BYTES_MAX);
  const checks = {
    pidsLimit: (value: string) => above(value, [Number(value)], PIDS_MAX),
    cpuShares: (value: string) => above(value, [Number(value)], CPU_SHARES_MAX),
    memorySwap: (value: string) => checkSwap(value, memoryLimitBytes),
    shmSizeBytes: (value: string) => above(formatBytes(Number(value)), [Number(value)], tmpfsBytes, formatBytes),
    tmpfs: (entry: string) => above(entry, tmpfsSizesOf(entry), tmpfsBytes, formatBytes),
    ulimits: checkUlimit,
    sysctls: checkSysctl,
  };
  return Object.entries(checks).flatMap(([field, check]) =>
    [options[field as keyof typeof checks] ?? []].flat().flatMap((value) => {
      const detail = check(String(value));
      return detail === undefined ? [] : { pointer: `${pointer}/${field}`, setting: `${field}=${value}`, detail };
    }),
  );
}

/** A negative number means no limit, and the kernel may read a number where JavaScript does not. */
const above = (value: string, numbers: readonly number[], max: number, format: (max: number) => string = String) =>
  max === UNLIMITED || numbers.every((number) => number >= 0 && number <= max)
    ? undefined
    : msg('teams.field-ceiling', { value, max: format(max) });

/** Allows as much swap as memory, which is Docker's default. */
const checkSwap = (value: string, memoryLimitBytes: number): Message | undefined =>
  value !== '-1' && (parseBytes(value) ?? UNLIMITED) <= 2 * memoryLimitBytes ? undefined : msg('teams.field-swap');

/** A size of 0 means no limit. */
const tmpfsSizesOf = (entry: string): number[] =>
  [...entry.matchAll(/[:,]size=(\d+)([kmg%]?)/gi)].map(([, digits, unit]) => {
    if (Number(digits) === 0) return UNLIMITED;
    if (unit === '%') return Number(digits) > TMPFS_PERCENT_MAX ? UNLIMITED : 0;
    return parseBytes(`${digits}${unit}`) ?? UNLIMITED;
  });

function checkUlimit(entry: string): Message | undefined {
  const [name = '', ...values] = entry.split(/[=:]/);
  return above(entry, values.map(Number), ULIMITS_MAX[name] ?? UNLIMITED);
}

function checkSysctl(entry: string): Message | undefined {
  if (NO_IPV6_ON_WIRE.test(entry)) return undefined;
  const [name = '', ...values] = entry.split(/[=\s]+/);
  const [, max] = SYSCTLS.find(([pattern]) => pattern.test(name)) ?? [];
  return max === undefined ? msg('teams.field-sysctl', { value: entry }) : above(entry, values.map(Number), max);
}
