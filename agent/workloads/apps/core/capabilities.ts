import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { type OptionsWith, optionsWhere } from '../../../../protocol/workloads/container-options.ts';

/** The Linux capabilities, from capabilities(7). */
const NAMES = `
  AUDIT_CONTROL AUDIT_READ AUDIT_WRITE BLOCK_SUSPEND BPF CHECKPOINT_RESTORE CHOWN DAC_OVERRIDE DAC_READ_SEARCH
  FOWNER FSETID IPC_LOCK IPC_OWNER KILL LEASE LINUX_IMMUTABLE MAC_ADMIN MAC_OVERRIDE MKNOD NET_ADMIN
  NET_BIND_SERVICE NET_BROADCAST NET_RAW PERFMON SETFCAP SETGID SETPCAP SETUID SYSLOG SYS_ADMIN SYS_BOOT SYS_CHROOT
  SYS_MODULE SYS_NICE SYS_PACCT SYS_PTRACE SYS_RAWIO SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG WAKE_ALARM
`;
const CAPABILITY = new RegExp(`^(?:ALL|(?:CAP_)?(?:${NAMES.trim().split(/\s+/).join('|')}))$`, 'i');

/** Returns whether Docker knows a capability. It accepts any case, with or without `CAP_`, and `ALL`. */
export const isCapability = (name: string): boolean => CAPABILITY.test(name);

/** Docker's default set, without NET_RAW, which Shoal drops. */
const DEFAULT =
  /^(CAP_)?(AUDIT_WRITE|CHOWN|DAC_OVERRIDE|FOWNER|FSETID|KILL|MKNOD|NET_BIND_SERVICE|SETFCAP|SETGID|SETPCAP|SETUID|SYS_CHROOT)$/i;

/** Returns whether containers have a capability anyway, so that adding it only undoes `--cap-drop`. */
export const isDefaultCapability = (name: string): boolean => DEFAULT.test(name);

const HOST_OPTIONS = optionsWhere(({ reach }) => reach === 'host');

/** Returns the fields with which a container could take control of its host, or read other containers' data. */
export function hostAccessFields(spec: Omit<VersionSpec, 'files'>): string[] {
  const { capAdd = [], securityOpt = [], ulimits = [] } = spec;
  const used = {
    capAdd: !capAdd.every(isDefaultCapability),
    ipc: spec.ipc === 'host',
    networkMode: spec.networkMode === 'host',
    runtime: spec.runtime !== undefined && spec.runtime !== 'nvidia',
    securityOpt: securityOpt.some((option) => !option.startsWith('no-new-privileges')),
    // A real-time process can starve the agent.
    ulimits: ulimits.some((limit) => limit.startsWith('rtprio=')),
  } satisfies Record<OptionsWith<{ reach: 'value' }>, boolean> & Record<string, boolean>;
  return [
    ...Object.entries(used).flatMap(([field, isUsed]) => (isUsed ? field : [])),
    ...HOST_OPTIONS.filter((name) => [spec[name] ?? []].flat().some((value) => value !== false)),
  ].sort();
}
