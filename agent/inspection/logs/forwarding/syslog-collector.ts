import { connect, type Socket } from 'node:net';
import { rootCertificates, connect as secureConnect } from 'node:tls';
import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { type ForwardedLine, octetCounted, syslogMessage } from '../core/forwarded-line.ts';
import { type Collector, type CollectorTarget, collectorUnavailable } from './collector.ts';

const CONNECT_TIMEOUT_MS = 10_000;
/** The connection is closed if a write takes longer than this. */
const WRITE_TIMEOUT_MS = 30_000;
const DEFAULT_PORTS = { tcp: 514, tls: 6514 } as const;

/** Sends log lines as syslog messages over one TCP (RFC 6587, octet counting) or TLS (RFC 5425) connection. */
export class SyslogCollector implements Collector {
  readonly #target: CollectorTarget;
  #socket: Socket | undefined;
  /** Syslog has no acknowledgements, so the last batch before a connection broke may be lost. It is sent again. */
  #lastBatch: readonly ForwardedLine[] = [];
  #isBroken = false;

  constructor(target: CollectorTarget) {
    this.#target = target;
  }

  async send(lines: readonly ForwardedLine[], signal: AbortSignal): Promise<void> {
    const mustResend = this.#isBroken;
    const socket = this.#socket ?? (await this.#connect(signal));
    await this.#write(socket, mustResend ? [...this.#lastBatch, ...lines] : lines, signal);
    this.#lastBatch = lines;
    this.#isBroken = false;
  }

  close(): void {
    this.#socket?.destroy();
  }

  #connect(signal: AbortSignal): Promise<Socket> {
    const { url, caPem, verify } = this.#target;
    const { hostname, port } = new URL(url);
    const host = hostname.replace(/^\[|\]$/g, '');
    const isSecure = url.startsWith('syslog+tls');
    const address = { host, port: Number(port || (isSecure ? DEFAULT_PORTS.tls : DEFAULT_PORTS.tcp)) };
    const ca = caPem === undefined ? {} : { ca: [...rootCertificates, caPem] };
    const socket = isSecure
      ? secureConnect({ ...address, ...ca, servername: /^[\d.:]+$/.test(host) ? '' : host, rejectUnauthorized: verify })
      : connect(address);
    socket.setTimeout(CONNECT_TIMEOUT_MS, () =>
      socket.destroy(new ShoalError('timeout', msg('logs.collector-timeout'))),
    );
    // The collector sends no data, but the socket must be read to detect that it was closed.
    socket.resume().on('end', () => socket.destroy());
    socket.setKeepAlive(true, CONNECT_TIMEOUT_MS);
    return new Promise((resolve, reject) => {
      const abort = () => socket.destroy();
      signal.addEventListener('abort', abort, { once: true });
      socket.once('close', () => {
        signal.removeEventListener('abort', abort);
        if (this.#socket === socket) this.#socket = undefined;
        this.#isBroken = true;
        reject(collectorUnavailable(url, msg('logs.collector-closed')));
      });
      socket.on('error', (error) => reject(collectorUnavailable(url, messageOfError(error))));
      socket.once(isSecure ? 'secureConnect' : 'connect', () => {
        socket.setTimeout(0);
        signal.removeEventListener('abort', abort);
        this.#socket = socket;
        resolve(socket);
      });
    });
  }

  #write(socket: Socket, lines: readonly ForwardedLine[], signal: AbortSignal): Promise<void> {
    const { url } = this.#target;
    return new Promise((resolve, reject) => {
      const abort = () => socket.destroy();
      const timer = setTimeout(abort, WRITE_TIMEOUT_MS);
      const end = (error?: Error | null) => {
        clearTimeout(timer);
        signal.removeEventListener('abort', abort);
        socket.removeListener('close', onClose);
        if (error) reject(collectorUnavailable(url, messageOfError(error)));
        else resolve();
      };
      const onClose = () => end(new ShoalError('upstream-unavailable', msg('logs.collector-closed')));
      signal.addEventListener('abort', abort, { once: true });
      socket.once('close', onClose);
      socket.write(lines.map((line) => octetCounted(syslogMessage(line))).join(''), end);
    });
  }
}
