import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { DatabaseName } from '../../../protocol/schemas/data/database.ts';
import { DatabaseLink, LinkRequest, LinkResult, UnlinkRequest } from '../../../protocol/schemas/data/database-link.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { type Authenticator, bearerToken } from '../../foundation/http/auth.ts';
import { actorOf } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { inReadableStacks } from '../../foundation/http/permission.ts';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import { linkRecords } from '../../traffic/network/records.ts';
import type { LinksApi } from './api.ts';

const path = '/v1/stacks/:stack/databases/:database';
const params = Type.Object({ stack: Name, database: DatabaseName });

/** Registers the routes for the links of databases. A change takes no idempotency key, because repeating it does nothing. */
export const linkRoutes = defineRoutes<LinksApi & Authenticator>('databases', (api, { platform }) => {
  api.list('/v1/database-links', {
    id: 'listDatabaseLinks',
    needs: ['read', 'stack'],
    description: '`stack` is the stack that uses the databases.',
    query: { stack: Type.Optional(Name) },
    item: DatabaseLink,
    handle: (request) => inReadableStacks(request, platform.links.list(request.query.stack)),
    keyOf: linkRecords.key,
  });

  api.post(`${path}/link`, {
    id: 'linkDatabase',
    needs: ['database.link', 'stack'],
    config: { isNoCommand: true },
    description:
      'Gives an app or a stack of the same team the connection string in a variable, and network access to the database.',
    params,
    body: LinkRequest,
    example: { stack: 'shop', env: 'DATABASE_URL' },
    returns: LinkResult,
    async handle(request) {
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
  });

  api.post(`${path}/unlink`, {
    id: 'unlinkDatabase',
    needs: ['database.unlink', 'stack'],
    config: { isNoCommand: true },
    description: 'Removes a link. The database keeps its data and its password.',
    params,
    body: UnlinkRequest,
    example: { stack: 'shop' },
    returns: LinkResult,
    handle(request) {
      const context = { actor: actorOf(request), signal: deadlineAfter(limits.apiCommandMs) };
      return platform.links.unlink(
        { stack: request.params.stack, name: request.params.database },
        request.body,
        context,
      );
    },
  });
});
