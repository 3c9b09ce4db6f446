import { beforeAll, describe, expect, it } from 'vitest';
import {
  descriptorOf,
  digestOf,
  errorCode,
  jsonOf,
  type Manifest,
  newImage,
  newRepository,
  OCI_INDEX,
  type RegistryClient,
  type RegistryResponse,
} from './client.ts';
import { artifact } from './manifests.suite.ts';

const nextOf = (reply: RegistryResponse): string | undefined =>
  /^<([^>]+)>; rel="next"$/.exec(String(reply.headers.link))?.[1];

export function listsSuite(clientOf: () => RegistryClient): void {
  tagsSuite(clientOf);
  referrersSuite(clientOf);
  catalogSuite(clientOf);
}

function tagsSuite(clientOf: () => RegistryClient): void {
  describe('the tags of a repository', () => {
    const repository = newRepository();
    const path = `/v2/${repository}/tags/list`;
    const all = ['1.0', '_x', 'a', 'b', 'latest', 'Z'];
    beforeAll(async () => {
      const image = await newImage(clientOf(), repository);
      for (const tag of [...all].reverse()) await clientOf().pushManifest(repository, tag, image);
    });

    it('are listed in case-insensitive lexical order', async () => {
      const reply = await clientOf().ask('GET', path);
      expect(jsonOf(reply)).toEqual({ name: repository, tags: all });
      expect(nextOf(reply)).toBeUndefined();
    });

    it('are paginated with a link to the next page', async () => {
      const pages: unknown[] = [];
      for (let next: string | undefined = `${path}?n=4`; next !== undefined;) {
        const reply: RegistryResponse = await clientOf().ask('GET', next);
        pages.push(Object(jsonOf(reply)).tags);
        next = nextOf(reply);
      }
      expect(pages).toEqual([all.slice(0, 4), all.slice(4)]);
    });

    it.each([
      { query: 'last=a', tags: ['b', 'latest', 'Z'], hasNext: false },
      { query: 'n=2&last=_x', tags: ['a', 'b'], hasNext: true },
      { query: 'n=2&last=b', tags: ['latest', 'Z'], hasNext: false },
      { query: 'n=100', tags: all, hasNext: false },
      { query: 'n=0', tags: [], hasNext: false },
      { query: 'last=zzz', tags: [], hasNext: false },
    ])('are listed for $query', async ({ query, tags, hasNext }) => {
      const reply = await clientOf().ask('GET', `${path}?${query}`);
      expect(Object(jsonOf(reply)).tags).toEqual(tags);
      expect(nextOf(reply) !== undefined).toBe(hasNext);
    });

    it('require a valid page size and an existing repository', async () => {
      for (const n of ['-1', 'x', '1e3', '']) {
        expect((await clientOf().ask('GET', `${path}?n=${n}`)).status, n).toBe(400);
      }
      const reply = await clientOf().ask('GET', `/v2/${newRepository()}/tags/list`);
      expect([reply.status, errorCode(reply)]).toEqual([404, 'NAME_UNKNOWN']);
    });
  });
}

function referrersSuite(clientOf: () => RegistryClient): void {
  describe('the referrers of a manifest', () => {
    const repository = newRepository();
    const [sbom, signature] = ['application/vnd.example.sbom', 'application/vnd.example.signature'];
    let image: Manifest;
    let made: Manifest[];
    const ask = (query = '') => clientOf().ask('GET', `/v2/${repository}/referrers/${image.digest}${query}`);
    const digestsOf = (reply: RegistryResponse): unknown[] =>
      Object(jsonOf(reply)).manifests.map((m: object) => Object(m).digest);

    beforeAll(async () => {
      image = await newImage(clientOf(), repository);
      await clientOf().pushManifest(repository, 'v1', image);
      const subject = descriptorOf(image);
      const annotations = { 'org.example.by': 'a test' };
      made = [
        await artifact(clientOf(), repository, sbom, { subject, annotations }),
        await artifact(clientOf(), repository, signature, { subject }),
      ];
      for (const manifest of made) await clientOf().pushManifest(repository, manifest.digest, manifest);
    });

    it('are returned as an index with their types and annotations', async () => {
      const reply = await ask();
      expect([reply.status, reply.headers['content-type']]).toEqual([200, OCI_INDEX]);
      expect(reply.headers['oci-filters-applied']).toBeUndefined();
      expect(jsonOf(reply)).toMatchObject({ schemaVersion: 2, mediaType: OCI_INDEX });
      expect(digestsOf(reply).sort()).toEqual(made.map(({ digest }) => digest).sort());
      const found = Object(jsonOf(reply)).manifests.find((m: object) => Object(m).artifactType === sbom);
      expect(found).toMatchObject({ size: made[0]?.bytes.length, annotations: { 'org.example.by': 'a test' } });
    });

    it('include all annotations, however many and long they are', async () => {
      const other = newRepository();
      const annotations = Object.fromEntries(Array.from({ length: 40 }, (_, at) => [`key${at}`, 'x'.repeat(at * 100)]));
      const manifest = await artifact(clientOf(), other, sbom, { subject: descriptorOf(image), annotations });
      await clientOf().pushManifest(other, manifest.digest, manifest);
      const reply = await clientOf().ask('GET', `/v2/${other}/referrers/${image.digest}`);
      expect(jsonOf(reply)).toMatchObject({ manifests: [{ annotations }] });
    });

    it('can be filtered by artifact type', async () => {
      const reply = await ask(`?artifactType=${encodeURIComponent(signature)}`);
      expect(reply.headers['oci-filters-applied']).toBe('artifactType');
      expect(digestsOf(reply)).toEqual([made[1]?.digest]);
      expect(digestsOf(await ask('?artifactType=application/x'))).toEqual([]);
    });

    it('are empty for an unknown manifest, and an error for an invalid digest', async () => {
      const none = await clientOf().ask('GET', `/v2/${newRepository()}/referrers/${digestOf('nobody')}`);
      expect([none.status, none.headers['content-type'], digestsOf(none)]).toEqual([200, OCI_INDEX, []]);
      const wrong = await clientOf().ask('GET', `/v2/${repository}/referrers/latest`);
      expect([wrong.status, errorCode(wrong)]).toEqual([400, 'DIGEST_INVALID']);
    });

    it('no longer include a deleted manifest', async () => {
      const [first, second] = made;
      await clientOf().ask('DELETE', `/v2/${repository}/manifests/${first?.digest}`);
      expect(digestsOf(await ask())).toEqual([second?.digest]);
    });
  });
}

function catalogSuite(clientOf: () => RegistryClient): void {
  it('lists the repositories with pagination', async () => {
    const client = clientOf();
    const made = [newRepository(), newRepository()].sort();
    for (const repository of made) {
      await client.pushManifest(repository, 'v1', await newImage(client, repository));
    }
    const seen: string[] = [];
    for (let next: string | undefined = '/v2/_catalog?n=1'; next !== undefined;) {
      const reply: RegistryResponse = await client.ask('GET', next);
      expect(reply.status).toBe(200);
      seen.push(...Object(jsonOf(reply)).repositories);
      next = nextOf(reply);
    }
    expect(seen).toEqual([...seen].sort());
    expect(seen.filter((name) => made.includes(name))).toEqual(made);
    expect(Object(jsonOf(await client.ask('GET', '/v2/_catalog?n=0'))).repositories).toEqual([]);
  });
}
