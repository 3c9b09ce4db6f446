/** The distribution's `ID` in os-release(5), such as `debian` or `rhel`; that page's default when there is none. */
export const distroOf = (osRelease: string): string => /^ID=["']?([a-z0-9._-]+)/m.exec(osRelease)?.[1] ?? 'linux';

/** Whether /proc/cpuinfo has the flag that hypervisors set for their guests; processors other than x86 have none. */
export const isVirtual = (cpuInfo: string): boolean => /^flags\s*:.*\shypervisor\b/m.test(cpuInfo);
