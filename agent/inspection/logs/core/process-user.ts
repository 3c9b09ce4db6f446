/** The identity with which a process opens files. */
export interface ProcessUser {
  readonly uid: number;
  readonly gids: readonly number[];
  readonly canReadAll: boolean;
}

export const READ = 0o4;
export const SEARCH = 0o1;
/** CAP_DAC_OVERRIDE and CAP_DAC_READ_SEARCH, from capabilities(7). */
const READ_ALL_BITS = 0b110;

/** Parses the format of proc_pid_status(5). The fourth id of a kind is the one for file access. */
export function parseProcessUser(status: string): ProcessUser {
  const fields = (name: string) => new RegExp(`^${name}:(.*)$`, 'm').exec(status)?.[1]?.match(/\S+/g) ?? [];
  return {
    uid: Number(fields('Uid')[3]),
    gids: [fields('Gid')[3], ...fields('Groups')].map(Number),
    canReadAll: (Number.parseInt(fields('CapEff')[0]?.slice(-1) ?? '0', 16) & READ_ALL_BITS) !== 0,
  };
}

/** Checks a file's mode as the kernel would for this user. Access control lists are not considered. */
export function isPermitted(
  user: ProcessUser,
  { uid, gid, mode }: { readonly uid: number; readonly gid: number; readonly mode: number },
  access: typeof READ | typeof SEARCH,
): boolean {
  return user.canReadAll || ((mode >> modeShiftOf(user, uid, gid)) & access) !== 0;
}

/** A mode has three bits each for the owner, the group and all others. Only the first class that fits a user applies. */
function modeShiftOf(user: ProcessUser, uid: number, gid: number): number {
  if (uid === user.uid) return 6;
  return user.gids.includes(gid) ? 3 : 0;
}
