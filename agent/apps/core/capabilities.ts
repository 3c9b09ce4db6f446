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
