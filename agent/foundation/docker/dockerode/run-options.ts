import type Docker from 'dockerode';
import { DEFAULT_PIDS_LIMIT } from '../../../../protocol/container-options.ts';
import type { ContainerOptions } from '../../../../protocol/schemas/workloads/container-options.ts';
import { withoutUndefined } from '../../../../protocol/setting-reader.ts';

/** Translates container options to the fields of a create request outside `HostConfig`. */
export const configOf = ({ user, workdir, hostname, domainname, tty, interactive }: ContainerOptions) =>
  withoutUndefined({
    User: user,
    WorkingDir: workdir,
    Hostname: hostname,
    Domainname: domainname,
    Tty: tty,
    OpenStdin: interactive,
  });

/** Translates container options to `HostConfig`, as the `docker` CLI does. They must match their `optionFormats`. */
export const hostConfigOf = (options: ContainerOptions): Docker.HostConfig =>
  withoutUndefined({
    GroupAdd: options.groupAdd,
    ExtraHosts: options.extraHosts?.map((entry) => entry.replace('=', ':')),
    Dns: options.dns,
    DnsSearch: options.dnsSearch,
    DnsOptions: options.dnsOptions,
    Binds: options.binds,
    Tmpfs: options.tmpfs && Object.fromEntries(options.tmpfs.map((entry) => splitAt(':', entry))),
    ShmSize: options.shmSizeBytes,
    ReadonlyRootfs: options.readOnly,
    Ulimits: options.ulimits?.map(ulimitOf),
    PidsLimit: options.pidsLimit ?? DEFAULT_PIDS_LIMIT,
    CpuShares: options.cpuShares,
    CpusetCpus: options.cpusetCpus,
    Runtime: options.runtime,
    Sysctls: options.sysctls && Object.fromEntries(options.sysctls.map((entry) => splitAt('=', entry))),
    CapAdd: options.capAdd,
    CapDrop: options.capDrop,
    SecurityOpt: options.securityOpt,
    Devices: options.devices?.map(deviceOf),
    DeviceRequests: options.gpus === undefined ? undefined : [gpuRequestOf(options.gpus)],
    Privileged: options.privileged,
    PidMode: options.pid,
    IpcMode: options.ipc,
  });

function ulimitOf(text: string): Docker.Ulimit {
  const [name = '', soft, hard = soft] = text.split(/[=:]/);
  return { Name: name, Soft: Number(soft), Hard: Number(hard) };
}

function deviceOf(text: string): Docker.DeviceMapping {
  const [source = '', ...rest] = text.split(':');
  return {
    PathOnHost: source,
    PathInContainer: rest.find((part) => part.startsWith('/')) ?? source,
    CgroupPermissions: rest.find((part) => !part.startsWith('/')) ?? 'rwm',
  };
}

function gpuRequestOf(text: string): Docker.DeviceRequest {
  const [count, ids] = splitAt('=', text);
  const selection = ids === '' ? { Count: count === 'all' ? -1 : Number(count) } : { DeviceIDs: ids.split(',') };
  return { ...selection, Capabilities: [['gpu']] };
}

/** Splits at the first separator. The second part is empty if there is none. */
function splitAt(separator: string, text: string): readonly [string, string] {
  const [first = '', ...rest] = text.split(separator);
  return [first, rest.join(separator)];
}
