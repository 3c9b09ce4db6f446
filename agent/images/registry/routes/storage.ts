import Type from 'typebox';
import { Transfer } from '../../../../protocol/schemas/images/image.ts';
import { ImageStorage } from '../../../../protocol/schemas/images/registry-storage.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { EventStream } from '../../../foundation/http/event-stream.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { eventStream, flag, ref } from '../../../foundation/http/schemas.ts';
import type { ImagesPlatform } from '../api.ts';
import { TransferFeed } from './transfer-feed.ts';

/** The maximum number of transfers in one event, so that it fits easily in the stream's send buffer. */
const SHOWN_MAX = 200;
const keyOf = ({ hostName, hostId, digest }: Transfer): string => `${hostName}/${hostId}/${digest}`;

export const storageRoutes = defineRoutes<ImagesPlatform>('images', (api, { platform, streams }) => {
  const feed = new TransferFeed(platform);

  api.get('/v1/image-storage', {
    id: 'getImageStorage',
    needs: ['read', 'mesh'],
    description: "Returns the disk usage of each host's blob store, as last reported by the host.",
    query: {
      bucket: flag("Add the image bucket's backlog and problems. This member checks that the bucket responds."),
      transfers: flag('Add the blob downloads in progress on all hosts. Hosts that do not respond are left out.'),
      unused: flag('Add the images that stacks have built, and that garbage collection will delete.'),
    },
    returns: ImageStorage,
    handle: async ({ query }) => ({
      hosts: platform.images.usage().toSorted((a, b) => a.hostName.localeCompare(b.hostName, 'en', { numeric: true })),
      ...(query.bucket === 'true' && { bucket: await platform.imageBucket.status() }),
      ...(query.transfers === 'true' && { transfers: await platform.images.transfers() }),
      ...(query.unused === 'true' && { unused: await platform.images.unused() }),
    }),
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
