import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import type { CatalogApi } from '../catalog/api.ts';

/** What routes use of the operations module. */
export interface OperationsApi {
  /** Lists operations. Only running ones include their steps. */
  operations(filter?: { readonly stack?: string; readonly app?: string }): readonly Operation[];
  operation(id: string): Operation | undefined;
  /** Returns the command that cancels an operation. @throws ShoalError not-found */
  cancellationOf(id: string): CommandOf<'operation.cancel'>;
}

/** What a route needs in order to start an operation or show one. */
export type OperationsPlatform = OperationsApi & CatalogApi;
