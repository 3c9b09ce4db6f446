import { describe, expect, it } from 'vitest';
import { limits } from '../../../../protocol/limits.ts';
import { mapCompose } from './map-compose.ts';

const files = { 'conf/a': 'A', 'conf/sub/b': 'B', 'big/blob': 'x'.repeat(limits.fileBytes + 1) };

describe('volumes', () => {
  it.each([
    [{ a: 'volumes: ["v:/v"]' }, undefined],
    [{ a: 'volumes: ["v:/v"]', b: 'volumes: ["v:/v"]' }, 'shared'],
    [{ a: 'volumes: ["v:/v"], scale: 2' }, 'shared'],
    [{ a: 'volumes: ["v:/v"], deploy: { mode: global }' }, 'per-replica'],
    [{ a: 'volumes: [/v], scale: 2' }, 'per-replica'],
  ])('of %j have the sharing %s', (given, sharing) => {
    expect(mapCompose(given, { top: 'volumes: { v: }' }).apps.a?.spec.volumes?.map((each) => each.sharing)).toEqual([
      sharing,
    ]);
  });

  it('read NFS shares and binds from the driver options, and refuse others', () => {
    const map = (options: string) =>
      mapCompose({ a: 'volumes: ["v:/v"]' }, { top: `volumes: { v: { driver_opts: { ${options} } } }` });
    expect(map('type: nfs, o: "addr=nas,soft", device: ":/x"').document?.volumes).toMatchObject([
      { nfs: { server: 'nas', path: '/x', options: ['soft'] } },
    ]);
    expect(map('type: none, o: bind, device: /srv').apps.a?.dataPaths).toEqual(['/srv']);
    expect(map('type: cifs, device: //nas/x').text).toContain('error volumes.v.driver_opts');
  });
});

describe('bind mounts', () => {
  const map = (mounts: string) => mapCompose({ a: `volumes: [${mounts}]` }, { files });

  it.each([
    ['', 0],
    [', user: "70:70"', 70],
  ])('make a file writable for its owner%s', (user, id) => {
    expect(mapCompose({ a: `volumes: [./conf/a:/a]${user}` }, { files }).apps.a?.spec.files).toMatchObject([
      { writable: { mode: '0644', uid: id, gid: id } },
    ]);
  });

  it('ship a read-only directory', () => {
    expect(map('./conf:/c:ro').apps.a?.spec.files).toEqual([
      { path: '/c/a', directory: '/c', contentBase64: btoa('A') },
      { path: '/c/sub/b', directory: '/c', contentBase64: btoa('B') },
    ]);
  });

  it.each(['./conf:/c:ro, /c/sub', '/c, ./conf/a:/c/a:ro'])('can be nested: %s', (mounts) => {
    expect(map(mounts).apps.a?.spec.files).toEqual([{ path: '/c/a', contentBase64: btoa('A') }]);
  });

  it('share one seeded volume if any service writes, whatever the place of the checkout', () => {
    const { document, apps } = mapCompose({ a: 'volumes: [./conf:/c:ro]', b: 'volumes: [./conf/:/c]' }, { files });
    expect(document?.volumes).toMatchObject([{ name: 'conf-d4622f6b', seed: { directory: './conf' } }]);
    expect(apps.a?.spec.volumes).toMatchObject([{ readOnly: true, sharing: 'shared' }]);
    expect(JSON.stringify(document)).not.toContain('/project');
  });

  it.each([
    ['./data:/d', /^note .* does not exist/],
    ['./app.conf:/d', /^warning .* does not exist/],
    ['./conf/a:/d', /^note .* writable file/],
    ['./conf/a:/d, ./conf/a:/e:ro', /^warning .* mounted several times/m],
    ['./big:/d:ro', /^warning .* too large/],
    ['./big/blob:/d:ro', /^error .* larger than/],
    ['./conf:/c:ro, ./conf/a:/d', /^warning .* separate copies/m],
  ])('explain %s', (mounts, expected) => {
    expect(map(mounts).text).toMatch(expected);
  });

  it('stop the old writer of a data path before its replacement starts', () => {
    expect(map('/srv/db:/db').apps.a?.rollout).toEqual({ maxSurge: 0, maxUnavailable: 1 });
    expect(map('/srv/db:/db:ro, /var/run/docker.sock:/s').apps.a?.rollout?.maxSurge).toBeUndefined();
  });

  it('pin a service only by its data paths', () => {
    expect(map('/srv/db/:/db, /var/run/docker.sock:/s, /etc/localtime:/t:ro, /:/host:ro').apps.a?.dataPaths).toEqual([
      '/srv/db',
    ]);
  });
});

it('maps secrets and configs', () => {
  const top = 'secrets: { key: { file: conf/a }, old: { external: true } }\nconfigs: { motd: { content: hi } }';
  const { document, apps } = mapCompose(
    { a: 'secrets: [{ source: key, mode: 0440, uid: "7" }, old], configs: [motd]' },
    { top, files },
  );
  expect(document?.secrets?.map(({ name, valueBase64 }) => [name, valueBase64])).toEqual([
    ['key', btoa('A')],
    ['old', undefined],
  ]);
  expect(apps.a?.spec).toMatchObject({
    secrets: [{ target: '/run/secrets/key', mode: '0440', uid: 7 }, { name: 'old' }],
    files: [{ path: '/motd', contentBase64: btoa('hi') }],
  });
});
