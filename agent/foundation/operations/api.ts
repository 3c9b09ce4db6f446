import type { Command, CommandOf } from '../../../protocol/schemas/commands.ts';
import type { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import type { CatalogApi, CommandContext } from '../catalog/api.ts';

/** What routes use of the operations module. */
export interface OperationsApi {
  /** Lists operations. Those of controllers include their steps only while they run. */
  operations(filter?: { readonly stack?: string; readonly app?: string }): readonly Operation[];
  operation(id: string): Operation | undefined;
  /** Returns the command that cancels an operation. @throws ShoalError not-found */
  cancellationOf(id: string): CommandOf<'operation.cancel'>;
  /** Returns the command that tries an operation again, as a new one. @throws ShoalError not-found, conflict */
  retryOf(id: string, context: CommandContext): Promise<Command>;
}

/** What a route needs in order to start an operation or show one. */
export type OperationsPlatform = OperationsApi & CatalogApi;
