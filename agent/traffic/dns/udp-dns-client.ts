import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DecodedPacket } from 'dns-packet';
import type { DnsRecord } from '../../../protocol/schemas/traffic/dns-zone.ts';
import { addressRecord } from './core/delegation.ts';
import type { DnsClient, DnsResponse } from './dns-client.ts';

const TRIES = 3;
const TRY_MS = 1_000;
/** NOERROR and NXDOMAIN (RFC 1035, section 4.1.1). */
const ANSWERED = [0, 3];

/** Names from other servers end up in messages, so other characters are replaced. */
const clean = (name: string): string => name.toLowerCase().replaceAll(/[^a-z0-9._-]/g, '?');

const emptyIfMissing = (error: unknown): [] | undefined =>
  ['ENODATA', 'ENOTFOUND'].includes((error as NodeJS.ErrnoException).code ?? '') ? [] : undefined;

function responseOf({ flags = 0, flag_aa, answers = [], authorities = [], additionals = [] }: DecodedPacket) {
  const records = [...answers, ...authorities, ...additionals].flatMap((record): DnsRecord | [] => {
    if (record.type === 'NS') return { name: clean(record.name), type: 'NS', value: clean(record.data) };
    return record.type === 'A' || record.type === 'AAAA' ? addressRecord(clean(record.name), record.data) : [];
  });
  return { isAuthoritative: flag_aa, isError: !ANSWERED.includes(flags & 0xf), records };
}

/** Creates the real client. Node.js cannot read a referral, so `askNs` sends its own packets. */
export const udpDnsClient = (port = 53): DnsClient => ({
  async resolve(name, type) {
    try {
      const values = await new Resolver({ timeout: TRY_MS, tries: 2 }).resolve(name, type);
      return (values as string[]).map((value) => (type === 'AAAA' ? value : clean(value)));
    } catch (error) {
      return emptyIfMissing(error);
    }
  },

  async askTxt(address, name) {
    try {
      const resolver = new Resolver({ timeout: TRY_MS, tries: 1 });
      resolver.setServers([isIPv6(address) ? `[${address}]:${port}` : `${address}:${port}`]);
      return (await resolver.resolveTxt(name)).map((chunks) => chunks.join(''));
    } catch (error) {
      return emptyIfMissing(error);
    }
  },

  async askNs(address, name) {
    const { default: dnsPacket } = await import('dns-packet');
    const id = randomInt(0x1_0000);
    const edns = { udpPayloadSize: 1_232, extendedRcode: 0, ednsVersion: 0, flags: 0, flag_do: false, options: [] };
    const additionals = [{ type: 'OPT' as const, name: '.', ...edns }];
    const query = dnsPacket.encode({ type: 'query', id, questions: [{ type: 'NS', name }], additionals });
    const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
    const answered = new AbortController();
    let response: DnsResponse | undefined;
    socket.on('message', (bytes) => {
      try {
        const packet = dnsPacket.decode(bytes);
        if (packet.id !== id || packet.type !== 'response' || packet.flag_tc) return;
        response = responseOf(packet);
        answered.abort();
      } catch {
        // A malformed packet counts as no response.
      }
    });
    try {
      socket.connect(port, address);
      await once(socket, 'connect');
      // A closed port counts as no response.
      socket.on('error', () => {});
      for (let attempt = 0; attempt < TRIES && !answered.signal.aborted; attempt++) {
        socket.send(query);
        await sleep(TRY_MS, undefined, { signal: answered.signal }).catch(() => {});
      }
      return response ?? 'silent';
    } catch {
      return 'no-route';
    } finally {
      socket.close();
    }
  },
});
