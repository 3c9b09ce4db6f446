import type { Command } from 'commander';
import type { ApiEvent } from '../../../../protocol/api-client.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import { CliError } from '../../cli-error.ts';
import { reconnecting } from '../../client/reconnect.ts';
import type { Handle } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import { untilInterrupt } from '../../until-interrupt.ts';
import { count, formatBytes } from '../../view/format.ts';
import { TRANSFER_COLUMNS, USAGE_COLUMNS } from '../../view/images.ts';
import { LiveArea } from '../../view/live-area.ts';
import { tableLines } from '../../view/table.ts';

/** Adds `image df` and `image transfers`. */
export function addImageTraffic(image: Command, handle: Handle): void {
  handle(image.command('df').description('Show the disk usage of images on each host'), showUsage);
  const transfers = image.command('transfers').description('Show blob transfers in progress');
  handle(transfers.option('-f, --follow', 'Keep updating the list'), showTransfers);
}

async function showUsage(session: Session): Promise<void> {
  const api = await session.api();
  const usage = await api.list('listImageUsage');
  usage.sort((a, b) => a.hostName.localeCompare(b.hostName, 'en', { numeric: true }));
  session.table(USAGE_COLUMNS, usage, ({ hostId }) => hostId, 'no host reported its image usage');
}

async function showTransfers(session: Session, flags: { readonly follow?: boolean }): Promise<void> {
  const api = await session.api();
  if (flags.follow !== true) {
    const transfers = await api.list('listTransfers');
    session.table(TRANSFER_COLUMNS, transfers, ({ digest }) => digest, 'no transfers in progress');
    return;
  }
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
