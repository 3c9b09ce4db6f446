import Type from 'typebox';
import { Mesh } from '../../../protocol/schemas/foundation/member.ts';
import type { CatalogApi } from '../catalog/api.ts';
import type { Topic } from '../catalog/core/topics.ts';
import { topics } from '../catalog/core/topics.ts';
import { defineRoutes } from './define-routes.ts';
import type { EventStream } from './event-stream.ts';
import type { RouteContext, ServingMember } from './route-context.ts';
import { eventStream } from './schemas.ts';

const { protocolVersion: _unused, ...meshProperties } = Mesh.properties;
const Changes = Type.Object({ topics: Type.Array(Type.String()), ...meshProperties });

export const changeRoutes = defineRoutes<ServingMember & Pick<CatalogApi, 'watch'>>('mesh', (api, context) => {
  api.get('/v1/changes', {
    id: 'watchChanges',
    needs: ['read', 'self'],
    description:
      'Streams change notifications as server-sent events named `changes`, at most 20 per second. Each has the `topics` ' +
      "that may have changed and this member's view of the mesh. The first lists all topics. Reload the data of a listed topic.",
    returns: eventStream({ changes: Changes }),
    handle: (_request, reply) => context.streams.sendEvents(reply, (stream) => follow(context, stream)),
  });
});

/** Streams changed topics. For a slow client, missed topics are merged into one event, so none is lost and no backlog grows. */
function follow(
  { platform }: RouteContext<ServingMember & Pick<CatalogApi, 'watch'>>,
  stream: EventStream,
): () => void {
  const { hostId, hostName, meshId, agentVersion } = platform;
  const missed = new Set<Topic>();
  const sendMissed = (): void => {
    if (missed.size === 0) return;
    if (stream.isFull) {
      stream.whenRead(sendMissed);
      return;
    }
    const changed = [...missed].sort();
    missed.clear();
    stream.send({
      event: 'changes',
      data: { topics: changed, hostId, hostName, meshId, agentVersion, ...platform.view() },
    });
  };
  const add = (changed: ReadonlySet<Topic>): void => {
    for (const topic of changed) missed.add(topic);
    sendMissed();
  };
  const unwatch = platform.watch(add);
  add(new Set(topics));
  return unwatch;
}
