import { isAddressRange } from '../../../../protocol/traffic/address-range.ts';
import { isDnsName } from '../../../../protocol/traffic/route-syntax.ts';
import type { ProxyPassthrough, ProxyState } from './proxy-state.ts';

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
  readonly isTls?: boolean;
  readonly hasProxyProtocol?: boolean;
}

/** The texts of listeners.conf and stream.conf. bin/shoal-ingress reads their `listen` lines too. */
export interface ListenerConfig {
  readonly listeners: string;
  readonly stream: string;
}

const ANY_ADDRESS = '0.0.0.0';
const HTTP_PORT = 80;
const HTTPS_PORT = 443;
/** TCP keep-alive ends the connections of vanished clients on routes without a timeout. */
const SOCKET_OPTIONS = 'backlog=4096 so_keepalive=5m:1m:5';
/** Sockets in the directory `sockets`, which is the workers' working directory. */
const TERMINATE_SOCKET = 'tls.sock';
const PASS_SOCKET = 'passthrough.sock';
/** Adds the locations that limit bodies of unknown length. See nginx/locations.lua. */
const BODY_LOCATIONS = 'include body-limits.conf;\n';

export const hasBodyLimits = ({ routes }: ProxyState): boolean => routes.some(({ maxBodyBytes }) => maxBodyBytes > 0);

/** Returns the listeners that a state needs, one for each port, in the order of their ports. */
export function listenersOf(state: ProxyState): Listener[] {
  const { http, https } = state.proxyProtocolPorts ?? {};
  const all: Listener[] = [
    ...state.routes.flatMap((route) => route.listen ?? []),
    ...(state.servesNames ? [{ port: HTTP_PORT }, { port: HTTPS_PORT, isTls: true }] : []),
    ...(http === undefined ? [] : [{ port: http, hasProxyProtocol: true }]),
    ...(https === undefined ? [] : [{ port: https, isTls: true, hasProxyProtocol: true }]),
  ];
  return [...new Map(all.map((listener) => [listener.port, listener])).values()].sort((a, b) => a.port - b.port);
}

/** Returns the ports on which a state serves other machines. */
export const publicPortsOf = (state: ProxyState): number[] =>
  listenersOf(state).flatMap(({ port, address }) => (address === undefined ? port : []));

/** Checks for ports 80 and 443. They have ordinary firewall rules from the installer, which an operator may restrict. */
export const isWebPort = (port: number): boolean => port === HTTP_PORT || port === HTTPS_PORT;

export function isSameListener(a: Listener, b: Listener): boolean {
  return a.port === b.port && a.address === b.address;
}

export function canBind({ port, address }: Listener, host: HostSockets): boolean {
  return !host.listeningPorts.has(port) && (address === undefined || host.localAddresses.has(address));
}

function listenLines({ port, address, hasProxyProtocol }: Listener, hasIpv6: boolean, flags = ''): string {
  const addresses = address === undefined ? [ANY_ADDRESS, ...(hasIpv6 ? ['[::]'] : [])] : [address];
  const options = `${flags}${hasProxyProtocol ? ' proxy_protocol' : ''} ${SOCKET_OPTIONS}`;
  return addresses.map((bound) => `listen ${bound}:${port}${options};\n`).join('');
}

/** Renders a map from the server name. Keys start with `=`, so that no name is a keyword of `map`. */
function nameMap(
  variable: string,
  otherwise: string,
  entries: readonly (readonly [name: string, value: string])[],
): string {
  const keyOf = (name: string) =>
    name.startsWith('*.') ? `~*^=[^.]+${name.slice(1).replaceAll('.', '[.]')}$` : `=${name}`;
  const lines = [...new Map(entries)].map(([name, value]) => `"${keyOf(name)}" "${value}";\n`);
  return `map "=$ssl_preread_server_name" ${variable} {\ndefault "${otherwise}";\n${lines.join('')}}\n`;
}

/**
 * Renders the stream servers that take over the TLS ports. They pass every connection on with the PROXY protocol, so that HTTP
 * routes keep the client's address. A second server removes it again for the apps that do not expect it.
 */
function formatStream(state: ProxyState, listeners: readonly Listener[], hasIpv6: boolean): string {
  const { routes } = state;
  // nginx refuses some valid spellings of IPv6 addresses, such as `::` for one group.
  const trustedProxies = (state.trustedProxies ?? []).map((range) =>
    range.replace(/^[^/]*:[^/]*/, (address) => new URL(`http://[${address}]`).hostname.slice(1, -1)),
  );
  const passthroughs = (state.passthroughs ?? []).filter(({ host }) => isDnsName(host.replace(/^\*\./, '')));
  const appOf = ({ address, port }: ProxyPassthrough) =>
    address !== undefined && isAddressRange(address) ? `${address}:${port}` : '';
  const wildcards = new Set(passthroughs.map(({ host }) => host));
  // An exact name wins over a wildcard, whichever kind of route has it.
  const terminated = routes.flatMap(({ host = '' }) =>
    isDnsName(host) && wildcards.has(host.replace(/^[^.]+/, '*')) ? host : [],
  );
  const servers = listeners.map((listener) =>
    [
      `server {\n${listenLines(listener, hasIpv6)}proxy_protocol on;`,
      ...(listener.hasProxyProtocol ? trustedProxies.map((range) => `set_real_ip_from ${range};`) : []),
      `proxy_pass ${listener.hasProxyProtocol ? '$next_if_trusted' : '$next'};\n}\n`,
    ].join('\n'),
  );
  return [
    'load_module stream-module.so;\nstream {\nmap_hash_bucket_size 512;\nmap_hash_max_size 16384;\n',
    'ssl_preread on;\npreread_timeout 20s;\nproxy_timeout 24d;\nproxy_half_close on;\nproxy_socket_keepalive on;\n',
    nameMap('$next', `unix:${TERMINATE_SOCKET}`, [
      ...terminated.map((host) => [host, `unix:${TERMINATE_SOCKET}`] as const),
      ...passthroughs.map(
        (each) => [each.host, each.sendsProxyProtocol ? appOf(each) : `unix:${PASS_SOCKET}`] as const,
      ),
    ]),
    nameMap(
      '$app',
      '',
      passthroughs.map((each) => [each.host, appOf(each)]),
    ),
    `geo $realip_remote_addr $is_trusted {\n${trustedProxies.map((range) => `${range} 1;\n`).join('')}}\n`,
    'map $is_trusted $next_if_trusted { 1 $next; }\n',
    ...servers,
    `server {\nlisten unix:sockets/${PASS_SOCKET} proxy_protocol backlog=4096;\nproxy_pass $app;\n}\n}\n`,
  ].join('');
}

/** Renders the part of nginx's configuration that depends on the state. `listeners` are those that can be bound. */
export function formatListeners(
  state: ProxyState,
  listeners: readonly Listener[],
  hasIpv6: boolean,
  loaded?: ListenerConfig,
): ListenerConfig {
  const inStream = listeners.filter(({ isTls }) => isTls && (state.passthroughs ?? []).length > 0);
  const lines = listeners
    .filter((listener) => !inStream.includes(listener))
    .map((listener) => listenLines(listener, hasIpv6, listener.isTls ? ' ssl http2' : ''));
  const behindStream = `listen unix:sockets/${TERMINATE_SOCKET} ssl http2 proxy_protocol backlog=4096;\n`;
  // The socket outlives the last TLS route, because the old workers still send their connections to it during that reload.
  const hasSocket = inStream.length > 0 || loaded?.listeners.includes(behindStream) === true;
  // Removing them again is not worth a reload.
  const hasLimits = hasBodyLimits(state) || loaded?.listeners.includes(BODY_LOCATIONS) === true;
  return {
    listeners: [...lines, hasSocket ? behindStream : '', hasLimits ? BODY_LOCATIONS : ''].join(''),
    stream: inStream.length === 0 ? '' : formatStream(state, inStream, hasIpv6),
  };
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
