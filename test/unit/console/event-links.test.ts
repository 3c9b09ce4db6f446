import { expect, it } from 'vitest';
import { eventLinks } from '../../../console/format/event-links.ts';
import { msg } from '../../../protocol/messages/message.ts';

const volume = { volume: 'shop/data' };
const built = msg('builds.event-succeeded', { name: 'shop/web', number: 3, image: 'web:1' });

it.each([
  [{ kind: 'container.started', container: 'ct_1' }, ['web-0 containers/ct_1']],
  [{ kind: 'container.removed', container: 'ct_2' }, []],
  [{ kind: 'volume.created', codedMessage: msg('volumes.event-created', volume) }, ['shop/data volumes/shop/data']],
  [{ kind: 'volume.deleted', codedMessage: msg('volumes.event-deleted', volume) }, []],
  [{ kind: 'build.succeeded', stack: 'shop', build: 'b1', codedMessage: built }, ['#3 builds/shop/b1']],
])('links $kind to its subject, unless that is gone', (event, expected) => {
  const links = eventLinks(event, new Map([['ct_1', 'web-0']]));
  expect(links.map(({ name, path }) => `${name} ${path.join('/')}`)).toEqual(expected);
});
