import { randomBytes } from 'node:crypto';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';

/** Permission to write to one volume: the receiver's port, and a TLS pre-shared key with its identity. */
export interface Ticket {
  readonly port: number;
  readonly id: string;
  readonly key: Buffer;
}

/** OpenSSL uses a pre-shared key only with SHA-256 cipher suites. */
export const TLS_OPTIONS = { minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256', allowHalfOpen: true } as const;

export const HEARTBEAT_MS = 5_000;

export const newTicket = (port: number): Ticket => ({
  port,
  id: randomBytes(16).toString('hex'),
  key: randomBytes(32),
});

export const formatTicket = ({ port, id, key }: Ticket): string => `${port}.${id}.${key.toString('hex')}`;

export function parseTicket(text: string): Ticket {
  const [, port, id, key] = /^(\d{1,5})\.([\da-f]{32})\.([\da-f]{64})$/.exec(text) ?? [];
  if (id === undefined || key === undefined) throw new ShoalError('not-ready', msg('volume-files.bad-ticket'));
  return { port: Number(port), id, key: Buffer.from(key, 'hex') };
}
