import Type from 'typebox';
import { Mesh } from '../../../protocol/schemas/foundation/member.ts';
import type { CatalogApi } from '../catalog/api.ts';
import type { Topic } from '../catalog/core/topics.ts';
import { topics } from '../catalog/core/topics.ts';
import type { EventStream } from './event-stream.ts';
import { requires } from './permission.ts';
import type { RouteContext, Routes, ServingMember } from './route-context.ts';
import { eventStream, responses } from './schemas.ts';

const { protocolVersion: _unused, ...meshProperties } = Mesh.properties;
const Changes = Type.Object({ topics: Type.Array(Type.String()), ...meshProperties });

export const changeRoutes: Routes<ServingMember & Pick<CatalogApi, 'watch'>> = (app, context) => {
  app.get(
    '/v1/changes',
    {
      config: requires('read', 'self'),
      schema: {
        operationId: 'watchChanges',
        description:
          'Streams change notifications as server-sent events named `changes`, at most 20 per second. Each has the `topics` ' +
          "that may have changed and this member's view of the mesh. The first lists all topics. Reload the data of a listed topic.",
        tags: ['mesh'],
        response: responses({ 200: eventStream({ changes: Changes }) }),
      },
    },
    (_request, reply) => context.streams.sendEvents(reply, (stream) => follow(context, stream)),
  );
};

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
