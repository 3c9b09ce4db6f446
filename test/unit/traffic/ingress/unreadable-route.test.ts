import { expect, it } from 'vitest';
import { UnreadableRecordError } from '../../../../agent/foundation/catalog/core/reading.ts';
import { readServedTable } from '../../../../agent/traffic/ingress/core/route-table.ts';
import { routeRecords } from '../../../../agent/traffic/ingress/records.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { add, worldWithApps } from './fixtures.ts';

it('gives the name of an unreadable route to no default route', () => {
  const world = worldWithApps();
  const key = routeRecords.key('web', 'shop', add(world, 'shop', 'shop.test:80').id);
  add(world, 'blog', 'blog.test:80', { default: true });
  const view = {
    keys: (prefix: string) => world.list(prefix).map((each) => each.key),
    list: world.list.bind(world),
    listReadable: <T>(prefix: string) => world.list<T>(prefix).filter((each) => each.key !== key),
    get<T>(wanted: string) {
      if (wanted === key)
        throw new UnreadableRecordError({ state: 'unreadable', key, cause: msg('catalog.record-damaged') });
      return world.get<T>(wanted);
    },
  };
  expect(readServedTable(world).served).toContainEqual(expect.objectContaining({ host: 'blog.test', default: true }));
  expect(readServedTable(view).served).toMatchObject([{ host: 'blog.test', default: false }]);
});
