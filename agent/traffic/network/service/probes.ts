import { connect } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOfError } from '../../../../protocol/errors.ts';
import { gatewayOf } from '../../../../protocol/foundation/ipv4.ts';
import type { ProbeResult } from '../dataplane.ts';
import { probeDns } from './dns-server.ts';
import { run } from './run.ts';
import type { Tunnel } from './tunnel.ts';

const REACHABLE_TIMEOUT_MS = 900;
/** The kernel repeats a SYN only after a second, so separate attempts cover for a lost packet. */
const ATTEMPTS_AT_MS = [0, 300, 600];
const DNS_PROBE_MS = 2_000;
const IP_AND_ICMP_HEADER_BYTES = 28;

/** Checks whether a host responds on its DNS port. A refusal counts, because its kernel sends that even when no service runs. */
export async function isReachable(gateway: string): Promise<boolean> {
  const finished = new AbortController();
  const signal = AbortSignal.any([finished.signal, AbortSignal.timeout(REACHABLE_TIMEOUT_MS)]);
  const attempt = async (delayMs: number): Promise<void> => {
    await sleep(delayMs, undefined, { signal });
    await new Promise((resolve, reject) => {
      addAbortSignal(signal, connect({ host: gateway, port: 53 }))
        .on('connect', resolve)
        .on('error', (error: NodeJS.ErrnoException) => (error.code === 'ECONNREFUSED' ? resolve(0) : reject(error)));
    });
  };
  const results = Promise.any(ATTEMPTS_AT_MS.map(attempt)).finally(() => finished.abort());
  return results.then(
    () => true,
    () => false,
  );
}

/** Checks whether a packet of this size comes back unfragmented. @throws ShoalError not-ready if `ping` cannot run */
function passesPackets(gateway: string, sizeBytes: number): Promise<boolean> {
  const size = `${sizeBytes - IP_AND_ICMP_HEADER_BYTES}`;
  return run('ping', ['-n', '-q', '-c', '1', '-i', '0.3', '-w', '2', '-M', 'do', '-s', size, gateway]).then(
    () => true,
    // ping exits with 1 if there was no reply, and with 2 for other errors.
    (error) => (error.cause?.code === 1 ? false : Promise.reject(error)),
  );
}

/** Checks the tunnel, the MTU and the DNS server of the host with this subnet. */
export async function probeFully(subnet: string, mtu: number, tunnel: Tunnel): Promise<ProbeResult> {
  const gateway = gatewayOf(subnet);
  const [reached, ping, servesDns] = await Promise.all([
    isReachable(gateway),
    passesPackets(gateway, mtu).then(
      (passesFullPackets) => ({ passesFullPackets }),
      (error: unknown) => ({ pingProblem: messageOfError(error) }),
    ),
    probeDns(gateway, AbortSignal.timeout(DNS_PROBE_MS)),
  ]);
  const handshakeAgeS = await tunnel.handshakeAgeS(subnet);
  return { isReachable: reached, servesDns, ...ping, ...(handshakeAgeS === undefined ? {} : { handshakeAgeS }) };
}
