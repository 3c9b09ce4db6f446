/** Returns the distribution's `ID` from os-release(5), such as `debian` or `rhel`. The default is `linux`, as that man page specifies. */
export const distroOf = (osRelease: string): string => /^ID=["']?([a-z0-9._-]+)/m.exec(osRelease)?.[1] ?? 'linux';

/** Returns whether /proc/cpuinfo has the `hypervisor` flag, which marks a virtual machine. Only x86 processors have this flag. */
export const isVirtual = (cpuInfo: string): boolean => /^flags\s*:.*\shypervisor\b/m.test(cpuInfo);
