import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { DeploysModuleDeps } from '../../deploys/deps.ts';
import type { GitStackRecord } from '../../deploys/git-records.ts';
import type { BuildsModuleDeps } from '../deps.ts';
import type { WebhookRequest } from '../triggers/webhook-request.ts';

/** What a later module adds to the stacks that follow a repository. */
export interface GitStackHooks {
  /** Gets each webhook request with a valid signature, and returns whether it has handled it. */
  onDelivery?: (stack: GitStackRecord, request: WebhookRequest, signal: AbortSignal) => Promise<boolean>;
  /** Returns the secret with a stack's own token for the API of its forge. A push may not mount it. */
  forgeSecretOf?: (stack: string) => string | undefined;
}

export type GitStacksModuleDeps = DeploysModuleDeps &
  Pick<BuildsModuleDeps, 'git' | 'images' | 'engine'> & {
    /** The name of this host. */
    readonly name: string;
  };

export type GitStacksDeps = GitStacksModuleDeps & { readonly records: CatalogView; readonly hooks: GitStackHooks };
