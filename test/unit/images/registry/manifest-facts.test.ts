import { describe, expect, it } from 'vitest';
import { revisionOfConfig } from '../../../../agent/images/registry/core/annotations.ts';
import { artifactTypeOf, readManifestFacts } from '../../../../agent/images/registry/core/manifest-facts.ts';
import { formatMessage } from '../../../../protocol/messages/message.ts';
import { digestOf } from './fixtures.ts';

const OCI = 'application/vnd.oci.image.manifest.v1+json';
const OCI_INDEX = 'application/vnd.oci.image.index.v1+json';
const DOCKER = 'application/vnd.docker.distribution.manifest.v2+json';
const DOCKER_LIST = 'application/vnd.docker.distribution.manifest.list.v2+json';
const CONFIG = 'application/vnd.oci.image.config.v1+json';
const LAYER = 'application/vnd.oci.image.layer.v1.tar+gzip';

const part = (number: number, mediaType = LAYER, more: object = {}) => ({
  digest: digestOf(number),
  size: number,
  mediaType,
  ...more,
});
const stored = (number: number, mediaType = LAYER) => ({ digest: digestOf(number), sizeBytes: number, mediaType });
const image = (change: object = {}) => ({ schemaVersion: 2, config: part(1, CONFIG), layers: [part(2)], ...change });
const index = (...manifests: readonly object[]) => ({ schemaVersion: 2, manifests });

const read = (value: unknown, mediaType?: string) =>
  readManifestFacts(value, { digest: digestOf(9), sizeBytes: 500, mediaType });
function factsOf(value: unknown, mediaType?: string) {
  const result = read(value, mediaType);
  if (!result.ok) throw new Error(formatMessage(result.message));
  return result.facts;
}

describe('manifest validation accepts', () => {
  it('an OCI image, with the media type in the Content-Type or in the manifest', () => {
    const facts = {
      digest: digestOf(9),
      sizeBytes: 500,
      mediaType: OCI,
      config: stored(1, CONFIG),
      layers: [stored(2)],
      manifests: [],
    };
    expect(factsOf(image(), OCI)).toEqual(facts);
    expect(factsOf(image({ mediaType: OCI }))).toEqual(facts);
    expect(factsOf(image(), 'application/json; charset=utf-8')).toEqual(facts);
  });

  it('a Docker image, and one without layers', () => {
    expect(factsOf(image({ mediaType: DOCKER }), DOCKER)).toMatchObject({ mediaType: DOCKER, layers: [stored(2)] });
    expect(factsOf(image({ layers: null }), OCI).layers).toEqual([]);
  });

  it('an index with its platforms, where attestations have no platform', () => {
    const value = index(
      part(3, OCI, { platform: { os: 'linux', architecture: 'arm', variant: 'v7' } }),
      part(4, OCI, { platform: { os: 'unknown', architecture: 'unknown' } }),
    );
    const manifests = [{ ...stored(3, OCI), platform: 'linux/arm/v7' }, stored(4, OCI)];
    expect(factsOf(value, OCI_INDEX)).toEqual({
      digest: digestOf(9),
      sizeBytes: 500,
      mediaType: OCI_INDEX,
      layers: [],
      manifests,
    });
    expect(factsOf({ ...value, mediaType: DOCKER_LIST }, DOCKER_LIST).manifests).toEqual(manifests);
  });

  it('an index that lists blobs, as build caches do, and treats them as layers', () => {
    const blobs = Array.from({ length: 200 }, (_, at) => part(at + 10));
    const value = index(part(3, OCI), ...blobs, part(4, 'application/vnd.buildkit.cacheconfig.v0'));
    const facts = factsOf(value, OCI_INDEX);
    expect(facts.manifests).toEqual([stored(3, OCI)]);
    expect(facts.layers).toHaveLength(201);
    expect(facts.layers.at(-1)).toEqual(stored(4, 'application/vnd.buildkit.cacheconfig.v0'));
  });

  it('a referrer, with its subject and artifact type', () => {
    const signature = factsOf(image({ subject: part(5, OCI), artifactType: 'application/x-sig' }), OCI);
    expect(signature).toMatchObject({ subject: digestOf(5), artifactType: 'application/x-sig' });
    const older = factsOf(image({ config: part(1, 'application/x-chart') }), OCI);
    expect(older.artifactType).toBe('application/x-chart');
    expect(artifactTypeOf(factsOf(image(), OCI))).toBe(CONFIG);
  });

  it('non-distributable layers, without requiring them', () => {
    const foreign = part(3, 'application/vnd.docker.image.rootfs.foreign.diff.tar.gzip', { urls: ['https://x/y'] });
    const withheld = part(4, 'application/vnd.oci.image.layer.nondistributable.v1.tar+gzip', { urls: ['https://x/z'] });
    const present = part(5, 'application/vnd.oci.image.layer.nondistributable.v1.tar');
    const result = read(image({ layers: [foreign, part(2), withheld, present] }), OCI);
    expect(result).toMatchObject({
      facts: { layers: [{ digest: digestOf(2) }, { digest: digestOf(5) }] },
      optionalLayers: [{ digest: digestOf(3) }, { digest: digestOf(4) }],
    });
  });

  it('annotations up to the limit, including the git commit', () => {
    const many = Object.fromEntries(Array.from({ length: 100 }, (_, at) => [`key${at}`, 'x']));
    const annotations = { 'org.opencontainers.image.revision': 'abc123', long: 'x'.repeat(3_000), number: 3, ...many };
    const facts = factsOf(image({ annotations }), OCI);
    expect(facts.revision).toBe('abc123');
    expect(Object.keys(facts.annotations ?? {})).toHaveLength(32);
    expect(facts.annotations).not.toHaveProperty('long');
    expect(facts.hasMoreAnnotations).toBe(true);
    expect(factsOf(image({ annotations: { a: 'b' } }), OCI).hasMoreAnnotations).toBeUndefined();
  });
});

describe('manifest validation reports the invalid field of', () => {
  const rows: [string, unknown, string | undefined, string][] = [
    ['an array', [], OCI, ''],
    ['null', null, OCI, ''],
    [
      'schema 1',
      { schemaVersion: 1, fsLayers: [] },
      'application/vnd.docker.distribution.manifest.v1+prettyjws',
      '/schemaVersion',
    ],
    ['schema 1 without a media type', { schemaVersion: 1, fsLayers: [] }, undefined, '/schemaVersion'],
    ['no schema version', { config: part(1, CONFIG) }, OCI, '/schemaVersion'],
    ['an unsupported media type', image(), 'text/html', '/mediaType'],
    ['conflicting media types', image({ mediaType: DOCKER }), OCI, '/mediaType'],
    ['a media type that is not a string', image({ mediaType: 3 }), OCI, '/mediaType'],
    ['an image that is an index too', image({ manifests: [] }), OCI, '/manifests'],
    ['an index that is an image too', { ...index(), layers: [] }, OCI_INDEX, '/layers'],
    ['no config', { schemaVersion: 2, layers: [] }, OCI, '/config'],
    ['layers that are not an array', image({ layers: {} }), OCI, '/layers'],
    ['too many layers', image({ layers: Array.from({ length: 257 }, () => part(2)) }), OCI, '/layers'],
    ['too many images', index(...Array.from({ length: 129 }, () => part(2, OCI))), OCI_INDEX, '/manifests'],
    ['too many blobs in an index', index(...Array.from({ length: 257 }, () => part(2))), OCI_INDEX, '/manifests'],
    ['a layer that is not an object', image({ layers: ['x'] }), OCI, '/layers/0'],
    [
      'a digest of another algorithm',
      image({ layers: [part(2), { ...part(3), digest: 'md5:abcd' }] }),
      OCI,
      '/layers/1/digest',
    ],
    ['a negative size', image({ layers: [{ ...part(2), size: -1 }] }), OCI, '/layers/0/size'],
    ['a fractional size', image({ layers: [{ ...part(2), size: 0.5 }] }), OCI, '/layers/0/size'],
    ['a size above the blob limit', image({ layers: [{ ...part(2), size: 2 ** 40 }] }), OCI, '/layers/0/size'],
    ['a layer without a media type', image({ layers: [{ ...part(2), mediaType: '' }] }), OCI, '/layers/0/mediaType'],
    ['an invalid subject', image({ subject: { digest: 'x' } }), OCI, '/subject/digest'],
    ['an artifact type with a line break', image({ artifactType: 'a\nb' }), OCI, '/artifactType'],
  ];
  it.each(rows)('%s', (_name, value, mediaType, pointer) => {
    const result = read(value, mediaType);
    expect(result.ok).toBe(false);
    if (!result.ok) expect(result.fieldErrors[0]?.pointer).toBe(pointer);
  });

  it('a manifest with many errors, up to a limit', () => {
    const result = read(image({ layers: Array.from({ length: 200 }, () => ({})) }), OCI);
    if (!result.ok) expect(result.fieldErrors).toHaveLength(16);
    expect(result.ok).toBe(false);
  });
});

it('reads the git commit from the labels of a config, and tolerates malformed configs', () => {
  const labels = { 'org.opencontainers.image.revision': 'abc' };
  expect(revisionOfConfig({ config: { Labels: labels } })).toBe('abc');
  for (const config of [null, 3, {}, { config: { Labels: null } }, { config: { Labels: { x: 1 } } }]) {
    expect(revisionOfConfig(config)).toBeUndefined();
  }
});
