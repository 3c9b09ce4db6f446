import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { DatabaseName } from '../../../protocol/schemas/data/database.ts';
import { DatabaseLink, LinkRequest, LinkResult, UnlinkRequest } from '../../../protocol/schemas/data/database-link.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { type Authenticator, bearerToken } from '../../foundation/http/auth.ts';
import { actorOf } from '../../foundation/http/command.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { inReadableStacks, requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import { linkRecords } from '../../traffic/network/records.ts';
import type { LinksApi } from './api.ts';

const tags = ['databases'];
const path = '/v1/stacks/:stack/databases/:database';
const params = Type.Object({ stack: Name, database: DatabaseName });
const response = responses({ 200: ref(LinkResult) });

/** Registers the routes for the links of databases. A change takes no idempotency key, because repeating it does nothing. */
export const linkRoutes: Routes<LinksApi & Authenticator> = (app, { platform }) => {
  app.get(
    '/v1/database-links',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listDatabaseLinks',
        description: '`stack` is the stack that uses the databases.',
        tags,
        querystring: query({ ...pageQuery, stack: Type.Optional(Name) }),
        response: responses({ 200: pageOf(DatabaseLink) }),
      },
    },
    (request) =>
      pageOfItems(inReadableStacks(request, platform.links.list(request.query.stack)), linkRecords.key, request.query),
  );

  app.post(
    `${path}/link`,
    {
      config: { ...requires('database.link', 'stack'), isNoCommand: true },
      schema: {
        operationId: 'linkDatabase',
        description:
          'Gives an app or a stack of the same team the connection string in a variable, and network access to the database.',
        tags,
        params,
        body: ref(LinkRequest),
        response,
      },
    },
    async (request) => {
      const database = { stack: request.params.stack, name: request.params.database };
      const { wait, ...link } = request.body;
      const linkNow = () =>
        platform.links.link(database, link, { actor: actorOf(request), signal: deadlineAfter(limits.apiCommandMs) });
      if (!wait) return linkNow();
      try {
        await platform.links.untilRunning(database);
        // The sender may have lost its token or its role in the meantime.
        request.actor = await platform.authenticate(bearerToken(request) ?? '', request.ip);
        if (request.actor === undefined) throw new ShoalError('unauthenticated', msg('http.token-required'));
        return await linkNow();
      } catch (error) {
        platform.links.reportFailure(database, link, error);
        throw error;
      }
    },
  );

  app.post(
    `${path}/unlink`,
    {
      config: { ...requires('database.unlink', 'stack'), isNoCommand: true },
      schema: {
        operationId: 'unlinkDatabase',
        description: 'Removes a link. The database keeps its data and its password.',
        tags,
        params,
        body: ref(UnlinkRequest),
        response,
      },
    },
    (request) => {
      const context = { actor: actorOf(request), signal: deadlineAfter(limits.apiCommandMs) };
      return platform.links.unlink(
        { stack: request.params.stack, name: request.params.database },
        request.body,
        context,
      );
    },
  );
};
