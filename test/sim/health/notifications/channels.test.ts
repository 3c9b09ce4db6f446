import { expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import type { WebhookRequest } from '../../../../agent/health/notifications/post-webhook.ts';
import { channelRecords, smtpRecord } from '../../../../agent/health/notifications/records.ts';
import type { Mail } from '../../../../agent/health/notifications/send-mail.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { inject } from '../../foundation/access/api-scenario.ts';
import { onMesh } from '../../framework/agent-scenario.ts';

const actors: Readonly<Record<string, Actor>> = {
  root: { id: 'root', role: 'admin' },
  blue: { id: 'blue', role: 'member', teams: [{ team: 'blue', role: 'admin' }] },
  red: { id: 'red', role: 'member', teams: [{ team: 'red', role: 'admin' }] },
  developer: { id: 'developer', role: 'member', teams: [{ team: 'blue', role: 'developer' }] },
};
const smtp = { host: 'smtp.test', from: 'shoal@example.com', username: 'shoal', password: 'open sesame' };

/** Returns a function that calls the API of a host, as in `call('root', 'GET hosts')`. */
async function apiOf(mesh: MemoryMesh, host: number) {
  const authenticate = async (token: string) => actors[token];
  const api = await createApi({
    platform: { ...mesh.host(host).platform, authenticate, isRevoked: () => false },
    log: silentLog,
  });
  return async (actor: string, route: string, payload?: object) => {
    const [method, path] = route.split(' ');
    const headers = { authorization: `Bearer ${actor}` };
    const { status, text } = await inject(mesh, api, {
      method: method as 'GET',
      url: `/v1/${path}`,
      headers,
      ...(payload && { payload }),
    });
    return { status, text, body: JSON.parse(text || '{}') };
  };
}

it('keeps the channels of teams apart, limits them, and removes them with their team', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const requests: WebhookRequest[] = [];
    mesh.postWebhook = async (_url, _body, request) => void requests.push(request);
    const call = await apiOf(mesh, 1);
    for (const team of ['blue', 'red']) await call('root', `PUT teams/${team}`, {});
    const put = async (actor: string, path: string) =>
      (await call(actor, `PUT notification-channels/${path}`, { url: `https://${actor}.test/secret` })).status;
    const listed = async (actor: string) =>
      (await call(actor, 'GET notification-channels')).body.items.map(({ host }: { host: string }) => host);
    expect([await put('root', 'ops'), await put('blue', 'ops?team=blue'), await put('red', 'ops?team=red')]).toEqual([
      201, 201, 201,
    ]);
    expect([
      await put('blue', 'ops'),
      await put('red', 'ops?team=blue'),
      await put('developer', 'ops?team=blue'),
    ]).toEqual([403, 404, 403]);
    expect(await listed('developer')).toEqual(['blue.test']);
    expect((await call('root', 'GET notification-channels')).text).not.toMatch(/\/secret|encrypted/);
    for (const [route, status] of [
      ['POST notification-channels/ops/test', 403],
      ['DELETE notification-channels/ops', 403],
      ['POST notification-channels/ops/test?team=red', 404],
    ] as const)
      expect((await call('blue', route)).status, route).toBe(status);

    await mesh.run(1, { kind: 'egress.set', type: 'team', name: 'blue', allowList: ['192.0.2.0/24'] });
    await call('blue', 'POST notification-channels/ops/test?team=blue');
    expect(requests).toMatchObject([{ url: 'https://blue.test/secret', team: { allowList: ['192.0.2.0/24'] } }]);

    for (const name of ['a', 'b', 'c']) expect(await put('blue', `${name}?team=blue`)).toBe(201);
    expect([
      await put('blue', 'd?team=blue'),
      await put('blue', 'a?team=blue'),
      await put('red', 'd?team=red'),
    ]).toEqual([409, 200, 201]);

    await call('root', 'DELETE teams/blue');
    await call('root', 'PUT teams/blue', {});
    expect(await listed('blue')).toEqual([]);
    expect((await call('blue', 'POST notification-channels/ops/test?team=blue')).status).toBe(404);
    await mesh.advance(10_000);
    expect(mesh.host(1).services.catalog.keys(channelRecords.prefix())).toEqual([
      'notificationchannels/ops',
      'notificationchannels/red/d',
      'notificationchannels/red/ops',
    ]);
  }));

it("limits a team's e-mail across hosts, but not during an outage, and keeps the password through a key rotation", () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    const passwords: unknown[] = [];
    const [first, second] = [await apiOf(mesh, 1), await apiOf(mesh, 2)];
    await first('root', 'PUT teams/blue', {});
    const recipients = Array.from({ length: 10 }, (_, index) => `user${index}@example.com`);
    const put = () => first('blue', 'PUT notification-channels/mail?team=blue', { recipients });
    expect((await put()).text).toContain('has no SMTP server');
    expect((await first('blue', 'PUT settings/smtp', smtp)).status).toBe(403);
    await first('root', 'PUT settings/smtp', smtp);
    expect((await first('root', 'GET settings')).text).not.toMatch(/sesame|encrypted/);
    expect((await put()).status).toBe(201);

    const stored = () => mesh.host(2).services.catalog.get(smtpRecord.key())?.value.encrypted?.password;
    await mesh.advance(1_000);
    const before = stored();
    await mesh.run(1, { kind: 'key.rotate' });
    await mesh.until('the password has the new key', () => stored() !== before, 60_000);

    const test = (turn: number) =>
      (turn % 2 ? first : second)('blue', 'POST notification-channels/mail/test?team=blue');
    mesh.sendMail = async () => ({ stage: 'server', reason: verbatim('down') });
    for (let turn = 0; turn < 8; turn++) expect((await test(turn)).body.detail).toContain('down');
    mesh.sendMail = async ({ password }) => void passwords.push(password);
    for (let turn = 0; turn < 6; turn++) expect((await test(turn)).status).toBe(204);
    for (const turn of [0, 1]) expect((await test(turn)).body.detail).toContain('limit of 60 e-mails per hour');
    expect(passwords).toEqual(Array(6).fill(smtp.password));
    expect((await first('root', 'POST settings/smtp/test', { to: 'ann@example.com' })).status).toBe(204);
    await mesh.advance(3_600_000);
    expect((await test(0)).status).toBe(204);
  }));

it('mails an invitation, and returns its link even if that fails', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const mails: Mail[] = [];
    mesh.sendMail = async (_server, mail) => void mails.push(mail);
    const call = await apiOf(mesh, 1);
    await call('root', 'PUT teams/blue', {});
    const request = { team: 'blue', email: 'ann@example.com', consoleUrl: 'https://shoal.test/' };
    expect(await call('root', 'POST invitations', request)).toMatchObject({
      status: 201,
      body: {
        path: expect.stringContaining('/#/invite/'),
        mailFailure: { detail: expect.stringContaining('no SMTP server') },
      },
    });
    await call('root', 'PUT settings/smtp', smtp);
    expect((await call('blue', 'POST invitations', request)).text).toContain('only a mesh admin can choose');
    expect((await call('root', 'POST invitations', { email: 'a@example.com, b@example.com' })).status).toBe(400);
    expect((await call('root', 'POST invitations', { email: request.email })).text).toContain('address is not known');
    const { body } = await call('root', 'POST invitations', request);
    expect(body.mailFailure).toBeUndefined();
    expect(mails).toMatchObject([
      { to: [request.email], text: expect.stringContaining(`https://shoal.test${body.path}`) },
    ]);
  }));

it("counts a team's invitations towards its limit, and links to the address of the host", () =>
  onMesh({ hosts: 1, apiAddress: '192.0.2.1:7443' }, async (mesh) => {
    const mails: Mail[] = [];
    mesh.sendMail = async (_server, mail) => void mails.push(mail);
    const call = await apiOf(mesh, 1);
    await call('root', 'PUT teams/blue', {});
    await call('root', 'PUT settings/smtp', smtp);
    const email = 'ann@example.com';
    const invite = async (actor: string) => (await call(actor, 'POST invitations', { team: 'blue', email })).body;
    await call('blue', 'PUT notification-channels/mail?team=blue', { recipients: Array(10).fill(email) });
    for (let turn = 0; turn < 6; turn++) await call('blue', 'POST notification-channels/mail/test?team=blue');
    expect((await invite('blue')).mailFailure.detail).toContain('limit of 60 e-mails');
    const { path } = await invite('root');
    expect(mails.at(-1)?.text).toContain(`https://192.0.2.1:7443${path}`);
  }));

it('sends one heartbeat per interval, also after the loss of its sender or an outage of the monitor', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    const beatsMs: number[] = [];
    let isDown = false;
    mesh.postWebhook = async () => (isDown ? 'ECONNREFUSED' : void beatsMs.push(mesh.clock.nowMs()));
    const sender = mesh.stewardOf('notifications');
    const call = await apiOf(mesh, 3 - sender);
    await call('root', 'PUT settings/heartbeat', { url: 'https://monitor.test/secret' });
    await mesh.advance(150_000);
    expect(beatsMs).toHaveLength(3);
    mesh.kill(sender);
    await mesh.until('the other host has taken over', () => beatsMs.length === 4, 60_000);

    isDown = true;
    await mesh.advance(150_000);
    const events = (await call('root', 'GET events')).text;
    expect(events).toContain('cannot send the heartbeat: ECONNREFUSED');
    expect(events).not.toContain('secret');
    isDown = false;
    await mesh.until('the heartbeat is back', () => beatsMs.length === 5, 40_000);
    await call('root', 'DELETE settings/heartbeat');
    await mesh.advance(130_000);
    expect(beatsMs).toHaveLength(5);
  }));
