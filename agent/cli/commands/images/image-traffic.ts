import type { Command } from 'commander';
import type { ApiEvent } from '../../../../protocol/api-client.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import { CliError } from '../../cli-error.ts';
import { reconnecting } from '../../client/reconnect.ts';
import type { Handle } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import { untilInterrupt } from '../../until-interrupt.ts';
import { count, formatBytes } from '../../view/format.ts';
import { bucketLines, TRANSFER_COLUMNS, USAGE_COLUMNS } from '../../view/images.ts';
import { LiveArea } from '../../view/live-area.ts';
import { tableLines } from '../../view/table.ts';

interface UsageFlags {
  readonly transfers?: boolean;
  readonly follow?: boolean;
}

/** Adds `image df`. */
export function addImageTraffic(image: Command, handle: Handle): void {
  const usage = image
    .command('df')
    .description("Show the disk usage of images on each host, and the image bucket's backlog and problems")
    .option('--transfers', 'Show the blob transfers in progress instead')
    .option('-f, --follow', 'Keep updating the list of transfers');
  handle(usage, showUsage);
}

async function showUsage(session: Session, flags: UsageFlags): Promise<void> {
  if (flags.follow) return followTransfers(session);
  const api = await session.api();
  if (flags.transfers) {
    const { transfers = [] } = await api.call('getImageStorage', { query: { transfers: true } });
    return session.table(TRANSFER_COLUMNS, transfers, ({ digest }) => digest, 'no transfers in progress');
  }
  const storage = await api.call('getImageStorage', { query: { bucket: true } });
  if (session.options.json === true) return session.json(storage);
  session.table(USAGE_COLUMNS, storage.hosts, ({ hostId }) => hostId, 'no host reported its image usage');
  if (storage.bucket && !session.options.quiet) session.lines(bucketLines(storage.bucket, session.paint));
}

async function followTransfers(session: Session): Promise<void> {
  const api = await session.api();
  const show = chooseDisplay(session);
  const open = () => api.stream('watchTransfers');
  await untilInterrupt(session, async () => {
    for await (const message of reconnecting(open, session.signal)) {
      if (message.event === 'transfers') show(message.data);
    }
    throw new CliError(exitCodes.unreachable, 'lost the transfer stream and could not reconnect', {
      next: 'shoal status',
    });
  });
}

/** The first few transfers, and the total number. */
type TransferSnapshot = ApiEvent<'watchTransfers'>['data'];

function chooseDisplay(session: Session): (snapshot: TransferSnapshot) => void {
  const { io, options } = session;
  if (options.json === true) return (snapshot) => session.jsonLine(snapshot);
  if (!io.out.isTty || io.env.TERM === 'dumb') return (snapshot) => session.lines([...frame(snapshot, session), '']);
  const area = new LiveArea(io.out);
  return (snapshot) => area.draw(frame(snapshot, session, area.height));
}

/** Renders the transfers that fit in `height`, followed by the total count and rate. */
function frame({ items, total }: TransferSnapshot, { paint }: Session, height = Number.POSITIVE_INFINITY): string[] {
  if (total === 0) return ['no transfers in progress'];
  const shown = items.slice(0, Math.max(1, height - 3));
  const hidden = total - shown.length;
  const rate = items.reduce((sum, { bytesPerS }) => sum + bytesPerS, 0);
  return [
    ...tableLines(TRANSFER_COLUMNS, shown, paint),
    ...(hidden > 0 ? [paint('dim', `and ${hidden} more`)] : []),
    `${count(total, 'transfer')}, ${formatBytes(rate)}/s`,
  ];
}
