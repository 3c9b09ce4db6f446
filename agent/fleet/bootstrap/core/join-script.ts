import { shellQuote } from '../../../../protocol/foundation/shell-quote.ts';
import { JOIN_SH } from './programs/generated.ts';

/** What a new host must know before it can trust a member. None of it is secret. */
export interface JoinScriptFacts {
  readonly url: string;
  readonly meshId: string;
  readonly caPem: string;
  readonly archives: readonly { readonly platform: string; readonly sha256: string }[];
}

/** Returns the script that a join command verifies and runs as root, with the token's secret on standard input. It always exits. */
export function joinScript({ url, meshId, caPem, archives }: JoinScriptFacts): string {
  const checksums = archives.map(({ platform, sha256 }) => `${platform} ${sha256}`).sort();
  const variables = { url, mesh: meshId, ca: caPem, checksums: checksums.join('\n') };
  const assignments = Object.entries(variables).map(([name, value]) => `${name}=${shellQuote(value)}\n`);
  return assignments.join('') + JOIN_SH;
}
