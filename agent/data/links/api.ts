import type {
  DatabaseLink,
  LinkRequest,
  LinkResult,
  UnlinkRequest,
} from '../../../protocol/schemas/data/database-link.ts';
import type { CommandContext } from '../../foundation/catalog/api.ts';

type Database = DatabaseLink['database'];
type Context = Pick<CommandContext, 'actor' | 'signal'>;

/** What routes and previews use of the links module. */
export interface LinksApi {
  readonly links: {
    /** Lists the links of one stack and its apps, or of all stacks. */
    list(stack?: string): readonly DatabaseLink[];
    /** Waits for the end of a database's deploy. @throws ShoalError conflict if it does not run by then, rate-limited */
    untilRunning(database: Database): Promise<void>;
    /** Records why a request that waited made no link, because its sender may no longer be connected. */
    reportFailure(database: Database, target: Pick<LinkRequest, 'stack' | 'app'>, error: unknown): void;
    /** Makes a link, and restarts the apps that get it. @throws ShoalError */
    link(database: Database, request: Omit<LinkRequest, 'wait'>, context: Context): Promise<LinkResult>;
    /** Removes links, and restarts the apps that had them. @throws ShoalError */
    unlink(database: Database, request: UnlinkRequest, context: Context): Promise<LinkResult>;
  };
}
