import type { Command } from '../../../protocol/schemas/commands.ts';
import type { CatalogApi } from '../catalog/api.ts';
import type { Actor } from '../catalog/core/permission.ts';
import type { RecordKey } from '../catalog/core/record-kind.ts';
import type { CatalogView } from '../catalog/core/verdict.ts';
import type { SecretCipher } from '../catalog/secret-cipher.ts';
import type { Clock } from '../lib/clock.ts';

/** What the routes of resources use. */
export interface ResourcesApi {
  readonly resources: {
    readonly view: CatalogView;
    readonly cipher: Pick<SecretCipher, 'encrypt' | 'decrypt'>;
    readonly clock: Clock;
    /** Returns the revision of a record, which the API serves as `ETag`. */
    revisionOf(key: RecordKey<unknown>): string | undefined;
    /** Decides a command on this member's copy of the catalog, and changes nothing. @throws ShoalError with the reason for a refusal */
    dryRun(command: Command, actor: Actor): void;
  };
}

export type ResourcesPlatform = ResourcesApi & Pick<CatalogApi, 'run'>;
