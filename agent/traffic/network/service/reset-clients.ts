import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { run } from './run.ts';

/** The connections in one filter of `ss`, which is also the number of sockets that are open at a time. */
const BATCH_SIZE = 200;
/** Longer than a round trip to a client, and shorter than the time after which the kernel repeats a SYN. */
const REPLY_MS = 500;
/** Further clients outside the mesh are reset only when they send, so that they cannot hold up other resets. */
const OUTSIDE_CLIENTS_MAX = 1_000;

/** Returns the network namespace of the local container with an address. */
export type NamespaceOf = (address: string) => string | undefined;

/** Parses a line of `conntrack`, if it is a TCP connection whose client may be waiting. The addresses are those that the client sees. */
export function parseOpenFlow(line: string) {
  const [, state, source = '', target = '', sourcePort, targetPort, server] =
    /^tcp .* (\w+) src=([\d.]+) dst=([\d.]+) sport=(\d+) dport=(\d+) .*src=([\d.]+)/.exec(line) ?? [];
  if (state === undefined || state === 'TIME_WAIT' || state === 'CLOSE') return undefined;
  const isForwarded = state === 'ESTABLISHED' && server !== target;
  return { source, target, sourcePort: Number(sourcePort), targetPort: Number(targetPort), isForwarded };
}

export type Flow = NonNullable<ReturnType<typeof parseOpenFlow>>;

/** Makes the clients of connections that conntrack has forgotten see an error. */
export async function resetClients(flows: readonly Flow[], namespaceOf: NamespaceOf): Promise<void> {
  const byNamespace = Map.groupBy(flows, ({ source }) => namespaceOf(source));
  const outside = (byNamespace.get(undefined) ?? []).filter((flow) => flow.isForwarded).slice(0, OUTSIDE_CLIENTS_MAX);
  for (const [namespace, own] of byNamespace)
    while (own.length > 0) await closeSockets(namespace, own.splice(0, BATCH_SIZE));
  while (outside.length > 0) await Promise.all(outside.splice(0, BATCH_SIZE).map(provokeReset));
}

/** Without a namespace, it closes this host's sockets. One that the server has closed stays, because it may hold an unread response. */
async function closeSockets(namespace: string | undefined, flows: readonly Flow[]): Promise<void> {
  const filters = flows.map(
    (flow) => `( src ${flow.source}:${flow.sourcePort} and dst ${flow.target}:${flow.targetPort} )`,
  );
  const args = ['--kill', '--tcp', '--numeric', 'exclude', 'close-wait', filters.join(' or ')];
  if (namespace === undefined) return void (await run('ss', args));
  await run('nsenter', [`--net=${namespace}`, 'ss', ...args]).catch((error: unknown) => {
    // Otherwise the container has exited.
    if (existsSync(namespace)) throw error;
  });
}

/**
 * Resets a client on another machine by sending it a SYN on its own connection. It replies with an ACK, which gives the kernel the
 * sequence number for a reset (RFC 9293, section 3.5.1). The attempt to connect is expected to fail.
 */
function provokeReset({ source, sourcePort, target, targetPort }: Flow): Promise<unknown> {
  const signal = AbortSignal.timeout(REPLY_MS);
  const socket = addAbortSignal(
    signal,
    connect({ host: source, port: sourcePort, localAddress: target, localPort: targetPort }),
  );
  return new Promise((resolve) => socket.on('error', resolve).on('close', resolve));
}
