import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type {
  Database,
  DatabaseConnection,
  DatabaseRequest,
  DatabaseStats,
  DatabaseUpgradeRequest,
} from '../../../protocol/schemas/data/database.ts';
import type { CommandContext, CommandResult } from '../../foundation/catalog/api.ts';
import type { OperationsPlatform } from '../../foundation/operations/api.ts';

/** What routes and later modules use of the databases module. To remove a database, run the command `database.delete`. */
export interface DatabasesApi {
  readonly databases: {
    /** Lists the databases of one stack, or of all stacks. */
    list(stack?: string): readonly Database[];
    get(stack: string, name: string): Database | undefined;
    /**
     * Creates a database, and its stack if needed. The result's operation is the deploy of its app. If a call fails halfway, the
     * database has the status `removed`, and another call finishes it.
     *
     * @throws ShoalError already-exists if its app exists, and the errors of a deploy
     */
    create(stack: string, request: DatabaseRequest, context: CommandContext): Promise<CommandResult>;
    /** Returns the size, and for PostgreSQL the connections and replicas. @throws ShoalError not-found */
    stats(stack: string, name: string, actor: CommandContext['actor']): Promise<DatabaseStats>;
    /** Returns the password. The caller checks permissions. @throws ShoalError not-found */
    connection(stack: string, name: string, signal: AbortSignal): Promise<DatabaseConnection>;
    /** Resolves the image of an upgrade. @throws ShoalError not-found, invalid-request, image-not-found */
    upgradeCommand(
      stack: string,
      name: string,
      request: DatabaseUpgradeRequest,
      context: CommandContext,
    ): Promise<CommandOf<'database.upgrade'>>;
    /** Starts a dump, and returns it as a gzip stream that has its trailer only if the dump is complete. The caller checks permissions. */
    dump(stack: string, name: string, context: CommandContext): Promise<AsyncIterable<Uint8Array>>;
    /** Passes a gzip file to an import that is waiting for it. The caller checks permissions. @throws ShoalError conflict */
    upload(
      stack: string,
      name: string,
      id: string,
      file: AsyncIterable<Uint8Array>,
      context: Pick<CommandContext, 'actor'> & { readonly signal: AbortSignal },
    ): Promise<void>;
  };
}

export type DatabasesPlatform = DatabasesApi & OperationsPlatform;
