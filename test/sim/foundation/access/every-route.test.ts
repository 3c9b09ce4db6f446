import { afterAll, beforeAll, expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { commandTable, type Platform } from '../../../../agent/daemon/modules.ts';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import type { Api } from '../../../../agent/foundation/http/typed.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg, verbatim } from '../../../../protocol/messages/message.ts';
import openApi from '../../../../protocol/openapi.json' with { type: 'json' };
import type { TeamRole } from '../../../../protocol/schemas/tenancy/team.ts';
import { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { createThings, inject, VARIABLE, VICTIM } from './api-scenario.ts';

/** Sends a request to every operation of the OpenAPI document, as every kind of caller, with the ids of one team's things. */

const inTeam = (team: string, role: TeamRole): Actor => ({ id: role, role: 'member', teams: [{ team, role }] });
const mixed: Actor = {
  id: 'mixed',
  role: 'member',
  teams: [
    { team: 'other', role: 'admin' },
    { team: VICTIM, role: 'guest' },
  ],
};
const actors = {
  anonymous: undefined,
  'registry-token': { id: 'ci', role: 'admin', scope: 'registry' },
  'other-developer': inTeam('other', 'developer'),
  'other-admin': inTeam('other', 'admin'),
  'team-guest': inTeam(VICTIM, 'guest'),
  developer: inTeam(VICTIM, 'developer'),
  'team-admin': inTeam(VICTIM, 'admin'),
  'mesh-guest': { id: 'grafana', role: 'guest' },
  'mesh-admin': { id: 'admin', role: 'admin' },
  'read-restricted': { id: 'admin', role: 'admin', restriction: 'read' },
  'deploy-restricted': { id: 'admin', role: 'admin', restriction: 'deploy', teams: [{ team: VICTIM, role: 'admin' }] },
} satisfies Record<string, Actor | undefined>;
type Caller = keyof typeof actors;
const callers = Object.keys(actors) as Caller[];

interface Attempt {
  readonly route: string;
  readonly caller: Caller;
  readonly status: number;
  readonly text: string;
  /** The commands that passed their own access check. */
  readonly commands: readonly string[];
}

let mesh: MemoryMesh;
let api: Api;
/** Once set, commands are only authorized and noted here, so that every caller meets the same state. */
let commands: string[] | undefined;
const attempts: Attempt[] = [];

async function send(caller: Caller | 'mixed', method: string, url: string, payload?: object) {
  const headers = caller === 'anonymous' ? {} : { authorization: `Bearer ${caller}` };
  // Failures are rate-limited by address.
  const remoteAddress = `127.0.${attempts.length >> 8}.${attempts.length & 255}`;
  return inject(mesh, api, { method: method as 'GET', url, headers, remoteAddress, ...(payload && { payload }) });
}

beforeAll(async () => {
  mesh = await MemoryMesh.start({ hosts: 1 });
  const real = mesh.host(1).platform;
  const platform: Platform = {
    ...real,
    authenticate: async (token) => (token === 'mixed' ? mixed : actors[token as Caller]),
    isRevoked: () => false,
    async run(command, context) {
      if (commands === undefined) return real.run(command, context);
      const { action, resource } = commandTable.definitionOf(command);
      real.access.authorize(context.actor, action, resource(command));
      // Only its decision knows who is invited, and nobody is.
      if (command.kind === 'membership.answer') return real.run(command, context);
      commands.push(command.kind);
      throw new ShoalError('conflict', verbatim('not executed'));
    },
  };
  api = await createApi({ platform, log: silentLog });
  const ids = await createThings(mesh, (...request) => send('mesh-admin', ...request));
  await send('mesh-admin', 'PATCH', '/v1/stacks/mine', {});
  expect((await send('mesh-admin', 'POST', '/v1/stacks/mine/transfer', { team: 'other' })).status).toBe(200);
  const firstEvent = real.events({})[0]?.id;
  for (const [path, methods] of Object.entries(openApi.paths)) {
    const url = path.replace(/\{(\w+)\}/g, (_, name) => ids[name] ?? VICTIM);
    const query =
      { '/v1/events/stream': `?after=${firstEvent}`, '/v1/traffic': `?apps=${VICTIM}/${VICTIM}` }[path] ?? '';
    const body = path === '/v1/me/team-invitations/{team}' ? { isAccepted: true } : undefined;
    for (const method of Object.keys(methods).map((name) => name.toUpperCase())) {
      for (const caller of callers) {
        commands = [];
        attempts.push({
          route: `${method} ${path}`,
          caller,
          commands,
          ...(await send(caller, method, url + query, body)),
        });
      }
    }
  }
}, 600_000);

afterAll(async () => {
  await api?.close();
  mesh?.stop();
});

const by = (...wanted: Caller[]) => attempts.filter(({ caller }) => wanted.includes(caller));
const routesOf = (found: readonly Attempt[]) => [...new Set(found.map(({ route }) => route))];
const isDenied = ({ status, text }: Attempt) => [401, 403].includes(status) || text.includes('"access.not-found"');

it('admits exactly the callers in the reviewed table', async () => {
  const lines = [...Map.groupBy(attempts, ({ route }) => route)].map(([route, tries]) => {
    const admitted = tries
      .filter((attempt) => !isDenied(attempt) && !attempt.caller.endsWith('restricted'))
      .map(({ caller }) => caller);
    return `${route}: ${admitted.join(' ')}\n`;
  });
  await expect(lines.sort().join('')).toMatchFileSnapshot('./admitted-callers.txt');
});

it("responds with 404 to another team's ids, or with 403 if the owner is refused as well", () => {
  const refusedToOwner = routesOf(by('team-admin').filter(({ status }) => status === 403));
  const direct = /\{(stack|container|operation|cluster|network|repository|namespace|team)\}(?!.*stream$)/;
  const wrong = by('other-developer', 'other-admin').filter(
    ({ route, status }) => direct.test(route) && status !== 404 && !(status === 403 && refusedToOwner.includes(route)),
  );
  expect(routesOf(wrong)).toEqual([]);
});

it('shows the things of a team to its members and to no other team', () => {
  const showing = (...wanted: Caller[]) =>
    routesOf(by(...wanted).filter(({ status, text }) => status < 300 && text.includes(VICTIM)));
  const lists =
    `apps autoscalers clusters containers events events/stream stacks networks operations repositories routes runs
    build-definitions builds secrets app-addresses backup-schedules backups stacks teams traffic volumes`.split(/\s+/);
  expect(showing('team-guest')).toEqual(expect.arrayContaining(lists.map((list) => `GET /v1/${list}`)));
  expect(showing('anonymous', 'other-developer', 'other-admin')).toEqual([]);
});

it('does not name the owner of a container or an operation in a refusal', () => {
  const byId = by('other-admin').filter(({ route }) => /^[^{]*\{(container|operation)\}[^{]*$/.test(route));
  expect(routesOf(byId.filter(({ text }) => text.includes(VICTIM)))).toEqual([]);
});

it('shows the values in a spec only to developers and admins', () => {
  // Guests may read what an app prints.
  const showing = attempts.filter(({ route, text }) => text.includes(VARIABLE) && !route.endsWith('/logs'));
  expect(routesOf(showing.filter(({ caller }) => caller.endsWith('guest')))).toEqual([]);
  expect(new Set(showing.map(({ caller }) => caller))).toEqual(new Set(['developer', 'team-admin', 'mesh-admin']));
});

it('lets only developers search the parts of events that a guest does not see', async () => {
  const message = msg('terminal.shell-opened', { container: 'web', command: VARIABLE });
  mesh.host(1).services.events.record({ kind: 'shell.opened', message, stack: VICTIM });
  await mesh.advance(1_000);
  const search = async (caller: Caller, text: string) =>
    JSON.parse((await send(caller, 'GET', `/v1/events?kind=shell.opened&text=${text}`)).text).items;
  expect(await search('developer', VARIABLE)).toHaveLength(1);
  expect(await search('team-guest', VARIABLE)).toEqual([]);
  expect(await search('team-guest', 'in+web')).toMatchObject([{ message: 'Opened a shell in web: (hidden)' }]);
});

it("does not take a query that names the caller's own things for a permission", async () => {
  const [stack, app] = [VICTIM, VICTIM];
  const since = async (query: string) => JSON.parse((await send('mixed', 'GET', `/v1/containers?${query}`)).text);
  const { revision } = await since('since=0');
  const { platform } = mesh.host(1);
  commands = undefined;
  await send('mesh-admin', 'POST', `/v1/containers/${platform.containers({ stack, app })[0]?.id}/restart`);
  await mesh.advance(5_000);
  const { items } = await since(`since=${revision}&stack=mine`);
  expect(items).toContainEqual(expect.objectContaining({ stack, app, specHash: '(hidden)' }));
  expect((await send('mixed', 'PUT', `/v1/namespaces/${VICTIM}?repository=mine/app`, { x: 1 })).status).toBe(403);
});

it('lets guests and other teams change nothing', () => {
  const changing = (...wanted: Caller[]) => routesOf(by(...wanted).filter((attempt) => attempt.commands.length > 0));
  expect(changing('developer')).toContain('DELETE /v1/stacks/{stack}/apps/{app}');
  expect(changing('anonymous', 'other-developer', 'other-admin', 'team-guest', 'mesh-guest')).toEqual([]);
});

it('lets a restricted mesh admin do no more than a mesh guest, except read build logs and deploy stacks', () => {
  const admitted = (caller: Caller) => routesOf(by(caller).filter((attempt) => !isDenied(attempt)));
  const beyond = (caller: Caller, other: Caller) => [...new Set(admitted(caller)).difference(new Set(admitted(other)))];
  expect(beyond('read-restricted', 'anonymous').filter((route) => !route.startsWith('GET'))).toEqual([]);
  expect(beyond('read-restricted', 'mesh-guest')).toEqual(['GET /v1/stacks/{stack}/builds/{build}/log']);
  expect(
    beyond('deploy-restricted', 'read-restricted')
      .map((route) => route.replace('/v1/stacks/{stack}', '.'))
      .sort(),
  ).toMatchInlineSnapshot(`
    [
      "GET ./id",
      "POST ./build-contexts",
      "POST ./builds",
      "POST ./git/plan",
      "POST ./plan",
      "POST ./rollback",
      "POST ./rollback/plan",
      "POST ./volumes/{volume}/seeds",
      "PUT .",
      "PUT ./git",
      "PUT ./settings",
    ]
  `);
});

it('never fails with an internal error', () => {
  expect(routesOf(attempts.filter(({ status }) => status === 500))).toEqual([]);
});
