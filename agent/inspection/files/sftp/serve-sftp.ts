import { isUnanswered, ShoalError } from '../../../../protocol/errors.ts';
import { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import { encodePacket, PacketReader, type Reply, replies, requests, statuses, VERSION_PACKET } from './packets.ts';
import type { SftpSession } from './sftp-session.ts';

/** OpenSSH's limit. */
const PACKET_BYTES_MAX = 256 * 1024;
/** The type and the id. */
const HEADER_BYTES = 5;

export interface SftpChannel {
  readonly input: AsyncIterable<Uint8Array>;
  write(packet: Buffer): Promise<void>;
  /** Shows a line to the user. */
  warn(text: string): Promise<void>;
}

/** Serves requests one at a time, until the client ends its input or breaks the framing. @throws ShoalError if the container is lost */
/** Checks whether an error has closed the connection to the container. */
const isConnectionClosed = (error: ShoalError): boolean =>
  isUnanswered(error) || error.outage === 'docker' || error.code === 'too-large';

export async function serveSftp(channel: SftpChannel, session: SftpSession): Promise<void> {
  let lastWarned: unknown;
  const failureOf = async (error: unknown, type: number): Promise<Reply> => {
    if (error instanceof RangeError) return replies.status(statuses.badMessage);
    if (!(error instanceof ShoalError) || isConnectionClosed(error)) throw error;
    if (error.code === 'not-found') return replies.status(statuses.noSuchFile, error.message);
    if (error.code === 'forbidden') return replies.status(statuses.denied, error.message);
    // OpenSSH prints only "Failure" for this status. It expects `mkdir` to fail if the directory exists.
    if (error !== lastWarned && type !== requests.mkdir) await channel.warn(error.message);
    lastWarned = error;
    return replies.status(statuses.failure, error.message);
  };
  for await (const packet of packetsOf(channel.input)) {
    const type = packet.readUInt8();
    const id = packet.readUInt32BE(1);
    if (type === requests.init) {
      await channel.write(VERSION_PACKET);
      continue;
    }
    const fields = new PacketReader(packet.subarray(HEADER_BYTES));
    const reply = await session.handle(type, fields).catch((error: unknown) => failureOf(error, type));
    await channel.write(encodePacket(id, reply));
  }
  await session.flush();
}

async function* packetsOf(input: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  await using reader = new ByteReader(input);
  for (;;) {
    const prefix = await reader.read(4);
    const length = prefix.length === 4 ? prefix.readUInt32BE() : 0;
    if (length < HEADER_BYTES || length > PACKET_BYTES_MAX) return;
    const packet = await reader.read(length);
    if (packet.length < length) return;
    yield packet;
  }
}
