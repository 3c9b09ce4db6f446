import type { Duplex } from 'node:stream';
import { ShoalError } from '../../../protocol/errors.ts';
import { writeOut } from '../../lib/write-out.ts';
import { ByteReader } from '../../snapshots/byte-reader.ts';
import { encodePacket, PacketReader, type Reply, replies, requests, statuses, VERSION_PACKET } from './packets.ts';
import type { SftpSession } from './sftp-session.ts';

/** OpenSSH's limit. */
const PACKET_BYTES_MAX = 256 * 1024;
/** The type and the id. */
const HEADER_BYTES = 5;

/** Serves requests one at a time, with backpressure, until the client ends its input or breaks the framing. The channel stays open. */
export async function serveSftp(channel: Duplex, session: SftpSession, signal: AbortSignal): Promise<void> {
  const input = new ByteReader(channel.iterator({ destroyOnReturn: false }));
  for (;;) {
    const prefix = await input.read(4);
    const length = prefix.length === 4 ? prefix.readUInt32BE() : 0;
    if (length < HEADER_BYTES || length > PACKET_BYTES_MAX) break;
    const packet = await input.read(length);
    if (packet.length < length) break;
    const [type, id] = [packet.readUInt8(), packet.readUInt32BE(1)];
    const fields = new PacketReader(packet.subarray(HEADER_BYTES));
    const response =
      type === requests.init ? VERSION_PACKET : encodePacket(id, await session.handle(type, fields).catch(failureOf));
    await writeOut(channel, response, signal);
  }
  await session.flush();
}

function failureOf(error: unknown): Reply {
  if (error instanceof RangeError) return replies.status(statuses.badMessage);
  if (!(error instanceof ShoalError)) throw error;
  if (error.code === 'not-found') return replies.status(statuses.noSuchFile, error.message);
  return replies.status(error.code === 'forbidden' ? statuses.denied : statuses.failure, error.message);
}
