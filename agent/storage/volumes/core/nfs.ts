import type { NfsShare } from '../../../../protocol/schemas/storage/volume.ts';

/** The options of nfs(5) that users may set. Docker passes options to mount(2), where `bind` would mount any host path. */
const ALLOWED = [
  /^(nfs)?vers=(3|4|4\.[012])$/,
  /^(hard|soft|ro|rw|sync|async|noatime|nodiratime|relatime|noexec|nosuid|nolock|noac|nocto|noresvport|tcp)$/,
  /^(timeo|retrans|rsize|wsize|nconnect|actimeo|acregmin|acregmax|acdirmin|acdirmax)=\d{1,8}$/,
  /^(mount)?port=([1-9]\d{0,3}|[1-5]\d{4}|6[0-4]\d{3})$/,
  /^proto=tcp6?$/,
  /^lookupcache=(all|none|positive)$/,
];
const NFS_PORT = 2049;

export const isAllowedOption = (option: string): boolean => ALLOWED.some((pattern) => pattern.test(option));

/** Returns the options of Docker's `local` driver. The type is never `nfs4`, for which Docker does not resolve host names. */
export function driverOptions({ server, path, options = [] }: NfsShare): Record<string, string> {
  const version = options.some((option) => option.includes('vers=')) ? [] : ['nfsvers=4'];
  return {
    type: 'nfs',
    device: `:${path}`,
    o: [`addr=${server}`, ...version, ...options.filter(isAllowedOption)].join(','),
  };
}

export const portOf = ({ options = [] }: NfsShare): number =>
  Number(options.findLast((option) => option.startsWith('port='))?.slice('port='.length) ?? NFS_PORT);
