import type { ProxyState } from './proxy-state.ts';

/** The part of a host's network that decides which listeners nginx can bind. */
export interface HostSockets {
  readonly listeningPorts: ReadonlySet<number>;
  readonly localAddresses: ReadonlySet<string>;
  readonly hasIpv6: boolean;
}

export interface Listener {
  readonly port: number;
  /** Default: all addresses. */
  readonly address?: string;
}

const ANY_ADDRESS = '0.0.0.0';
const HTTP_PORT = 80;
const HTTPS_PORT = 443;

/** Returns the listeners that a state needs, one for each port, in the order of their ports. */
export function listenersOf(state: ProxyState): Listener[] {
  const all: Listener[] = [
    ...state.routes.flatMap((route) => route.listen ?? []),
    ...(state.servesNames ? [{ port: HTTP_PORT }, { port: HTTPS_PORT }] : []),
  ];
  return [...new Map(all.map((listener) => [listener.port, listener])).values()].sort((a, b) => a.port - b.port);
}

export function isSameListener(a: Listener, b: Listener): boolean {
  return a.port === b.port && a.address === b.address;
}

export function canBind({ port, address }: Listener, host: HostSockets): boolean {
  return !host.listeningPorts.has(port) && (address === undefined || host.localAddresses.has(address));
}

/** Returns the text of listeners.conf, which bin/shoal-ingress reads too. */
export function formatListeners(listeners: readonly Listener[], hasIpv6: boolean): string {
  const anyAddresses = hasIpv6 ? [ANY_ADDRESS, '[::]'] : [ANY_ADDRESS];
  return listeners
    .flatMap(({ port, address }) =>
      (address === undefined ? anyAddresses : [address]).map(
        (bound) => `listen ${bound}:${port}${port === HTTPS_PORT ? ' ssl http2' : ''};\n`,
      ),
    )
    .join('');
}

export function parseListeners(text: string): Listener[] {
  return [...text.matchAll(/^listen ([\d.]+):(\d+)/gm)].map(([, address = ANY_ADDRESS, port]) =>
    address === ANY_ADDRESS ? { port: Number(port) } : { port: Number(port), address },
  );
}

/** Parses the files of these names in /proc/PID/net. `tcp6` does not exist on a kernel without IPv6. */
export function parseHostSockets(files: { tcp: string; tcp6: string | undefined; fibTrie: string }): HostSockets {
  const listening = `${files.tcp}${files.tcp6 ?? ''}`.matchAll(/^ *\d+: \w+:(\w+) \w+:\w+ 0A /gm);
  const local = files.fibTrie.matchAll(/\|-- ([\d.]+)\n(?: +\/.*\n)*? +\/32 host LOCAL/g);
  return {
    listeningPorts: new Set([...listening].map(([, hex = '']) => Number.parseInt(hex, 16))),
    localAddresses: new Set([...local].map(([, address = '']) => address)),
    hasIpv6: files.tcp6 !== undefined,
  };
}
