import Type from 'typebox';
import { Transfer } from '../../../protocol/schemas/image.ts';
import type { EventStream } from '../../http/event-stream.ts';
import { pageOfItems } from '../../http/pages.ts';
import { requires } from '../../http/permission.ts';
import type { Routes } from '../../http/route-context.ts';
import { eventStream, pageOf, pageQuery, query, ref, responses } from '../../http/schemas.ts';
import type { ImagesPlatform } from '../api.ts';
import { TransferFeed } from './transfer-feed.ts';

/** Transfers in one event, so that one fits well into what a stream may have unsent. */
const SHOWN_MAX = 200;
const tags = ['images'];
const keyOf = ({ hostName, hostId, digest }: Transfer): string => `${hostName}/${hostId}/${digest}`;

export const transferRoutes: Routes<ImagesPlatform> = (app, { platform, streams }) => {
  const feed = new TransferFeed(platform);

  app.get(
    '/v1/transfers',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'listTransfers',
        description: 'Blobs that are on their way to a host now. Hosts that do not answer are left out.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Transfer) }),
      },
    },
    async (request) => pageOfItems(await platform.images.transfers(), keyOf, request.query),
  );

  app.get(
    '/v1/transfers/events',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'watchTransfers',
        description:
          'Server-sent events: `transfers` with the transfers of that moment (the first 200 of `total`) now, and when ' +
          'they have changed, at most once a second. Hosts are asked once a second for all who watch, and not when nobody does.',
        tags,
        response: responses({
          200: eventStream({ transfers: Type.Object({ items: Type.Array(ref(Transfer)), total: Type.Integer() }) }),
        }),
      },
    },
    (_request, reply) => streams.sendEvents(reply, (stream) => follow(feed, stream)),
  );
};

/** Sends what differs from what was sent last. A client that lags misses moments, not the present one. */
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
