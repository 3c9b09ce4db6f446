import { createReadStream } from 'node:fs';
import { get } from 'node:http';
import { connect } from 'node:net';
import { msg, verbatim } from '../../../protocol/messages/message.ts';
import { healthLimits, type ListeningPorts } from '../../../protocol/schemas/traffic/route-health.ts';
import { resolveDestination } from '../../foundation/access/destination.ts';
import { PROBE_BODY_BYTES, type ProbeResult, type Prober, type ProbeTarget } from './prober.ts';
import { hasAllListeners, parseListeningPorts } from './proc-net.ts';

type HttpTarget = Extract<ProbeTarget, { kind: 'http' }>;

const DETAIL_MAX = 200;
const CONNECT_TIMEOUT_MS = 2_000;
/** Enough for about 1,500 listening sockets. */
const TABLE_BYTES_MAX = 256 * 1024;

/** Probes a port over the host's network, with a TCP connection or one HTTP request. Redirects are not followed. */
export class NetProber implements Prober {
  readonly resolve = resolveDestination;

  async probe(target: ProbeTarget, timeoutMs: number, signal: AbortSignal): Promise<ProbeResult> {
    const timeout = AbortSignal.timeout(timeoutMs);
    const both = AbortSignal.any([signal, timeout]);
    try {
      return target.kind === 'tcp' ? await probeTcp(target, both) : await probeHttp(target, both);
    } catch (error) {
      if (timeout.aborted) return { isHealthy: false, detail: msg('runtime.check-timeout', { timeoutMs }) };
      return {
        isHealthy: false,
        detail: verbatim(String(error instanceof Error ? error.message : error).slice(0, DETAIL_MAX)),
      };
    }
  }

  async accepts(address: string, port: number, signal: AbortSignal): Promise<boolean> {
    return (await this.probe({ kind: 'tcp', address, port }, CONNECT_TIMEOUT_MS, signal)).isHealthy;
  }

  /** Every user may read these tables, so this needs no capability. */
  async listeningPorts(pid: number): Promise<ListeningPorts | undefined> {
    const [ipv4, ipv6] = await Promise.all([
      readListeners(`/proc/${pid}/net/tcp`).catch(() => undefined),
      // The table does not exist if IPv6 is disabled.
      readListeners(`/proc/${pid}/net/tcp6`).catch(() => ''),
    ]);
    if (ipv4 === undefined || ipv6 === undefined) return undefined;
    const found = parseListeningPorts([ipv4, ipv6]);
    return found.ports.length + found.loopbackPorts.length > healthLimits.listeningPorts ? undefined : found;
  }
}

/** Reads a TCP table up to its first connection, because a container can have very many. Returns undefined if that is too far. */
async function readListeners(path: string): Promise<string | undefined> {
  let table = '';
  for await (const chunk of createReadStream(path, 'latin1')) {
    table += chunk;
    if (hasAllListeners(table)) break;
    if (table.length > TABLE_BYTES_MAX) return undefined;
  }
  return table;
}

function probeTcp({ address, port }: ProbeTarget, signal: AbortSignal): Promise<ProbeResult> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: address, port });
    const abort = () => socket.destroy(new Error('aborted'));
    signal.addEventListener('abort', abort, { once: true });
    socket.once('connect', () => resolve({ isHealthy: true, detail: msg('runtime.check-connected') }));
    socket.once('error', reject);
    socket.once('close', () => signal.removeEventListener('abort', abort));
    socket.once('connect', () => socket.destroy());
  });
}

function probeHttp(target: HttpTarget, signal: AbortSignal): Promise<ProbeResult> {
  const { address, port, path, host, isExpectedStatus, bodyIncludes } = target;
  return new Promise((resolve, reject) => {
    const headers = { 'user-agent': 'shoal-health', ...(host === undefined ? {} : { host }) };
    // Use a new connection for each check. A reused one would not detect a process that has stopped accepting connections.
    const request = get({ host: address, port, path, headers, agent: false, signal, maxHeaderSize: 16_384 });
    request.once('error', reject);
    request.once('response', (response) => {
      const status = response.statusCode ?? 0;
      if (!isExpectedStatus(status) || bodyIncludes === undefined) {
        response.destroy();
        resolve({ isHealthy: isExpectedStatus(status), detail: msg('runtime.check-status', { status }) });
        return;
      }
      let body = '';
      const decide = () => {
        const isHealthy = body.includes(bodyIncludes);
        resolve({
          isHealthy,
          detail: isHealthy ? msg('runtime.check-status', { status }) : msg('runtime.check-body-mismatch', { status }),
        });
      };
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => {
        body += chunk;
        if (body.length < PROBE_BODY_BYTES && !body.includes(bodyIncludes)) return;
        response.destroy();
        decide();
      });
      response.once('end', decide);
      response.once('error', reject);
    });
  });
}
