import type { Command } from 'commander';
import type { Route } from '../../../protocol/schemas/traffic/route.ts';
import { isSiteUrl, namedFirst, sitesFirst, urlToOpen } from '../../../protocol/stacks/main-url.ts';

export interface VerboseFlag {
  readonly verbose?: boolean;
}

/** Adds --verbose to a command that deploys. */
export const withVerboseFlag = (command: Command): Command =>
  command.option('--verbose', 'Print every URL of each route, not only the main one');

/** Returns the URLs that the deploy of an app prints: one per route, names first. A route without any name is left out if another one names its port. */
export function deployUrls(routes: readonly Route[], { verbose = false }: VerboseFlag): string[] {
  const sorted = namedFirst(routes).filter(({ urls }) => urls.length > 0);
  const namedPorts = sorted.flatMap(({ host, targetPort }) => (host === undefined ? [] : targetPort));
  const main = sorted
    .filter(
      ({ host, protocol, targetPort, urls }) =>
        host !== undefined || urls.some(isSiteUrl) || protocol !== 'http' || !namedPorts.includes(targetPort),
    )
    .flatMap((route) => urlToOpen(route) ?? []);
  return [...new Set([...sitesFirst(main), ...(verbose ? sorted.flatMap(({ urls }) => urls) : [])])];
}
