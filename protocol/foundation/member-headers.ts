/** A member that is cordoned or was removed sets this to the API addresses of members that stay, as `ADDRESS:PORT,ADDRESS:PORT`. */
export const ALTERNATIVES_HEADER = 'x-shoal-alternatives';
export const ALTERNATIVES_MAX = 3;

/** A host that was removed from the mesh sets this to `true`. It refuses changes, and what it returns is out of date. */
export const REMOVED_HEADER = 'x-shoal-removed';

/** A member that cannot read some records sets this to `true` on each list, which may lack what depends on them. */
export const INCOMPLETE_HEADER = 'x-shoal-incomplete';
