import Type from 'typebox';
import { Transfer } from '../../../../protocol/schemas/images/image.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { EventStream } from '../../../foundation/http/event-stream.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { eventStream, ref } from '../../../foundation/http/schemas.ts';
import type { ImagesPlatform } from '../api.ts';
import { TransferFeed } from './transfer-feed.ts';

/** The maximum number of transfers in one event, so that it fits easily in the stream's send buffer. */
const SHOWN_MAX = 200;
const keyOf = ({ hostName, hostId, digest }: Transfer): string => `${hostName}/${hostId}/${digest}`;

export const transferRoutes = defineRoutes<ImagesPlatform>('images', (api, { platform, streams }) => {
  const feed = new TransferFeed(platform);

  api.list('/v1/transfers', {
    id: 'listTransfers',
    needs: ['read', 'mesh'],
    description: 'Lists the blob downloads in progress on all hosts. Hosts that do not respond are left out.',
    item: Transfer,
    handle: async () => await platform.images.transfers(),
    keyOf: keyOf,
  });

  api.get('/v1/transfers/events', {
    id: 'watchTransfers',
    needs: ['read', 'mesh'],
    description:
      'Streams server-sent events. A `transfers` event has the first 200 of `total` current transfers. It is sent on connect and ' +
      'after each change, at most once a second. Hosts are polled once a second, and only while a client is connected.',
    returns: eventStream({ transfers: Type.Object({ items: Type.Array(ref(Transfer)), total: Type.Integer() }) }),
    handle: (_request, reply) => streams.sendEvents(reply, (stream) => follow(feed, stream)),
  });
});

/** Sends the transfers whenever they change. A slow client skips intermediate states but still gets the latest one. */
function follow(feed: TransferFeed, stream: EventStream): () => void {
  let sent = '';
  return feed.watch({
    next: (transfers) => {
      const now = JSON.stringify(transfers);
      if (now === sent || stream.isFull) return;
      const { items } = pageOfItems(transfers, keyOf, { limit: SHOWN_MAX });
      stream.send({ event: 'transfers', data: { items, total: transfers.length } });
      sent = now;
    },
    end: () => stream.end(),
  });
}
