import { describe, expect, it } from 'vitest';
import { accessPolicyOf } from '../../../agent/daemon/access-policy.ts';
import {
  allRoutes,
  commandDefinitions,
  commandTable,
  type Platform,
  recordKinds,
} from '../../../agent/daemon/modules.ts';
import type { RoutePermission } from '../../../agent/foundation/http/permission.ts';
import type { Routes } from '../../../agent/foundation/http/route-context.ts';
import { createServer } from '../../../agent/foundation/http/server.ts';
import { silentLog } from '../../../agent/foundation/lib/log.ts';
import { accessActions } from '../../../protocol/foundation/actions.ts';
import { commandKinds } from '../../../protocol/schemas/commands.ts';
import { FakePlatform } from '../../framework/platform-fake.ts';
import { sampleCommands } from './sample-commands.ts';

const allKinds = [...commandKinds, 'member.admit'].sort();

describe('commands', () => {
  it('are each defined by exactly one module', () => {
    expect(commandDefinitions.map(({ kind }) => kind).sort()).toEqual(allKinds);
  });

  it('each have a sample in these tests', () => {
    expect([...new Set(sampleCommands.map(({ kind }) => kind))].sort()).toEqual(allKinds);
  });

  it.each(sampleCommands)('$kind states its action and identifies its resource', (command) => {
    const definition = commandTable.definitionOf(command);
    expect(accessActions).toContain(definition.action);
    expect(Object.values(definition.resource(command))).not.toContain(undefined);
    if (definition.resource(command).type === 'self') return;
    expect(() =>
      new FakePlatform().access.authorize(
        { id: 'ann', role: 'guest' },
        definition.action,
        definition.resource(command),
      ),
    ).toThrow();
  });

  // Members of different releases must agree on steward keys, or two stewards would decide the same record.
  // An update of the snapshot may therefore add lines, but must not change a steward key.
  it('keep their steward keys and references', async () => {
    const lines = sampleCommands.flatMap((command) => {
      const rules = commandTable.definitionOf(command).steward;
      if (rules === undefined) return [];
      return [`${command.kind}: ${rules.stewardKey(command)} <-`, ...rules.references(command).toSorted()].join(' ');
    });
    await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('./steward-keys.txt');
  });
});

describe('record kinds', () => {
  it('have unique names', () => {
    expect(new Set(recordKinds.map(({ name }) => name)).size).toBe(recordKinds.length);
  });
});

describe('routes', () => {
  const webhookRoutes = ['POST /v1/webhooks/:webhook'];
  const signInRoutes = [
    'POST /v1/sessions',
    'POST /v1/sessions/invitation',
    'POST /v1/sessions/oidc',
    'POST /v1/sign-in/oidc',
  ];
  const serve = (...routes: Routes<Platform>[]) =>
    createServer({ platform: new FakePlatform(), log: silentLog, policy: accessPolicyOf(new FakePlatform()), routes });

  async function permissions(): Promise<[route: string, permission: RoutePermission | undefined][]> {
    const found: [string, RoutePermission | undefined][] = [];
    const collect: Routes<Platform> = (app) => {
      app.addHook('onRoute', ({ method, url, config }) => {
        if (method !== 'HEAD') found.push([`${method} ${url}`, config?.permission]);
      });
    };
    await (await serve(collect, ...allRoutes)).close();
    return found;
  }

  it('must state a permission, or the server does not start', async () => {
    await expect(serve((app) => void app.get('/v1/forgotten', () => 'secret'))).rejects.toThrow(
      'GET /v1/forgotten states no permission',
    );
  });

  it('are public only if they are health checks, console files, for signing in, or authenticated by a ticket, a signature or a join command', async () => {
    const open = (await permissions()).flatMap(([route, permission]) => (permission === 'public' ? route : []));
    expect(open.sort()).toEqual([
      'GET /',
      'GET /assets/*',
      'GET /livez',
      'GET /readyz',
      'GET /v1/containers/:container/shells/:session/stream',
      'GET /v1/join/archives/:sha256',
      'GET /v1/join/scripts/:fingerprint',
      'GET /v1/join/token',
      'GET /v1/sign-in',
      ...signInRoutes,
      ...webhookRoutes,
    ]);
  });

  it('need more than read permission unless they are a GET', async () => {
    // Signing in to a route stores nothing, and is open to a team's guests.
    const exempt = [...signInRoutes, ...webhookRoutes, 'POST /v1/stacks/:stack/apps/:app/routes/:route/sign-in'];
    const changes = (await permissions()).filter(([route]) => !route.startsWith('GET ') && !exempt.includes(route));
    expect(changes.length).toBeGreaterThan(40);
    expect(changes.filter(([, permission]) => permission === 'public' || permission?.action === 'read')).toEqual([]);
  });
});
