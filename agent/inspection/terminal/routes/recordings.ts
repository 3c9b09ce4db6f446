import { finished } from 'node:stream';
import Type from 'typebox';
import { AppName, HostIdSchema, Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Recording, ShellSettings, ShellSettingsChange } from '../../../../protocol/schemas/inspection/recording.ts';
import { ShellIdSchema } from '../../../../protocol/schemas/inspection/shell.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { TerminalPlatform } from '../api.ts';

const params = Type.Object({ recording: ShellIdSchema });
const tags = ['shells'];
const missing = Type.Array(
  Type.Object({ hostId: HostIdSchema, hostName: Name, code: Type.String({ maxLength: 64 }) }),
  { description: 'The hosts that did not respond. Their recordings are not in the list.' },
);

export const recordingRoutes: Routes<TerminalPlatform> = (app, { platform, streams }) => {
  app.get(
    '/v1/recordings',
    {
      config: requires('recording.read', 'app'),
      schema: {
        operationId: 'listRecordings',
        description:
          'Lists shell recordings, oldest first. Each host stores those of its own containers, up to a size limit.',
        tags,
        querystring: query({
          ...pageQuery,
          id: Type.Optional(ShellIdSchema),
          stack: Type.Optional(Name),
          app: Type.Optional(AppName),
          container: Type.Optional(Type.String({ maxLength: 200, description: 'A container id or name.' })),
          host: Type.Optional(Type.String({ maxLength: 128, description: 'A host id or name.' })),
        }),
        response: responses({ 200: Type.Object({ ...pageOf(Recording).properties, missing }) }),
      },
    },
    async (request) => {
      const { id, stack, app: name, container, host } = request.query;
      const found = await platform.recordings.list(actorOf(request));
      const items = found.items.filter(
        (recording) =>
          (id === undefined || recording.id === id) &&
          (stack === undefined || recording.stack === stack) &&
          (name === undefined || recording.app === name) &&
          (container === undefined || recording.containerId === container || recording.container === container) &&
          (host === undefined || recording.hostId === host || recording.hostName === host),
      );
      return { ...pageOfItems(items, (recording) => recording.id, request.query), missing: found.missing };
    },
  );

  app.get(
    '/v1/recordings/:recording',
    {
      config: requires('recording.read', 'app'),
      schema: {
        operationId: 'readRecording',
        description: 'Returns a recording in asciicast v2 format, with one JSON value per line.',
        tags,
        params,
        response: responses({
          200: {
            description: 'The recording',
            content: { 'application/x-asciicast': { schema: Type.String() } },
          },
        }),
      },
    },
    async (request, reply) => {
      const disconnected = new AbortController();
      // Also ends the stream from the recording's host if the response is refused or never starts.
      finished(reply.raw, () => disconnected.abort());
      const chunks = await platform.recordings.read(request.params.recording, actorOf(request), disconnected.signal);
      return streams.sendText(reply, 'application/x-asciicast', (signal) => {
        signal.addEventListener('abort', () => disconnected.abort(), { once: true });
        return asText(chunks);
      });
    },
  );

  app.delete(
    '/v1/recordings/:recording',
    {
      config: { ...requires('recording.delete', 'app'), isNoCommand: true },
      schema: {
        operationId: 'deleteRecording',
        description: 'Deletes a recording and adds an event that names the user. Fails while the shell is still open.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await platform.recordings.remove(request.params.recording, actorOf(request));
      return reply.code(204).send();
    },
  );

  app.get(
    '/v1/shell-settings',
    {
      config: requires('read', 'self'),
      schema: { operationId: 'getShellSettings', tags, response: responses({ 200: ref(ShellSettings) }) },
    },
    () => platform.shellSettings(),
  );

  app.patch(
    '/v1/shell-settings',
    {
      config: requires('shells.set', 'mesh'),
      schema: {
        operationId: 'changeShellSettings',
        description:
          'Sets whether shells are recorded in stacks that have no setting of their own. Shells that are already open are not affected.',
        tags,
        body: ref(ShellSettingsChange),
        response: responses({ 200: ref(ShellSettings) }),
      },
    },
    async (request, reply) => (await run(platform, request, reply, { kind: 'shells.set', ...request.body })).body,
  );
};

/** Decodes chunks as UTF-8 without splitting multi-byte characters. */
async function* asText(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  for await (const chunk of chunks) yield decoder.decode(chunk, { stream: true });
  yield decoder.decode();
}
