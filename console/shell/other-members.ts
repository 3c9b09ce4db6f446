import { isAlive } from '../../protocol/foundation/host-status.ts';
import type { Host } from '../../protocol/schemas/foundation/host.ts';

/** Another member that serves the console, and how to reach it. */
export type OtherMember =
  | { readonly name: string; readonly url: string }
  /** Its API listens on loopback only, so it needs an SSH tunnel. */
  | { readonly name: string; readonly port: number };

/**
 * Lists the other alive members that report an API address. Members that a browser can reach directly come first.
 *
 * @param hash the current URL fragment, which the links keep
 */
export function otherMembers(
  hosts: readonly Host[],
  servedBy: string | undefined,
  hash: string,
): readonly OtherMember[] {
  const others = hosts
    .filter(({ id, status }) => id !== servedBy && isAlive(status))
    .flatMap(({ name, api }): OtherMember[] => {
      const match = /^(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9.-]+):(\d{1,5})$/.exec(api ?? '');
      if (match === null) return [];
      const [, address = '', port] = match;
      return [isLoopback(address) ? { name, port: Number(port) } : { name, url: `https://${address}:${port}/${hash}` }];
    });
  return [...others.filter((other) => 'url' in other), ...others.filter((other) => 'port' in other)];
}

const isLoopback = (address: string): boolean => /^(127\.[0-9.]+|\[::1\]|localhost)$/.test(address);
