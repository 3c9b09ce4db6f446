/** The request header that takes permissions away from its sender. `shoal mcp` sends it with every request. */
export const RESTRICTION_HEADER = 'x-shoal-restriction';

/** `read` allows what a guest may do. `deploy` also allows the deploys of stacks that need no confirmation. */
export type Restriction = 'read' | 'deploy';
