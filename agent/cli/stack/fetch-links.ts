import type { DatabaseLink } from '../../../protocol/schemas/data/database-link.ts';
import { ApiError } from '../cli-error.ts';
import type { Session } from '../session.ts';

/** Returns the links of a stack and its apps. It has none if it is new, or if the agent is too old to know the route. */
export async function fetchLinks(session: Session, stack: string): Promise<readonly DatabaseLink[]> {
  try {
    return await (await session.api()).list('listDatabaseLinks', { query: { stack } });
  } catch (error) {
    if (error instanceof ApiError && error.problem.status === 404) return [];
    throw error;
  }
}
