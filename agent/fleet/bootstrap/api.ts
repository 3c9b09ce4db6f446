import type { Readable } from 'node:stream';
import type { CreatedToken, JoinCommand } from '../../../protocol/schemas/foundation/join-token.ts';

/** What routes use of the bootstrap module. A `secret` is the secret of a join token, in base64url. */
export interface BootstrapApi {
  readonly bootstrap: {
    /** Creates a token and its join command. @throws ShoalError conflict if this member cannot serve a new host */
    createCommand(createToken: () => Promise<CreatedToken>, signal: AbortSignal): Promise<JoinCommand>;
    /** Returns the script of a join command. @throws ShoalError token-invalid */
    script(fingerprint: string, signal: AbortSignal): Promise<string>;
    /** Returns the complete join token. `isResuming` accepts one that has no uses left. @throws ShoalError token-invalid */
    token(secret: string, isResuming: boolean): string;
    /** Opens an archive of the version that this member runs. @throws ShoalError token-invalid, not-found */
    archive(secret: string, sha256: string): Promise<{ readonly content: Readable; readonly sizeBytes: number }>;
  };
}
