import { type Digest, isDigest } from '../../../../protocol/digest.ts';
import type { FieldError } from '../../../../protocol/errors.ts';
import { isMapping } from '../../../../protocol/foundation/setting-reader.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Descriptor, ManifestFacts, PlatformDescriptor } from '../../../../protocol/schemas/images/image.ts';
import { isImageConfig, isOptionalLayer, kindOfManifest } from './media-types.ts';

/** The digest, size and content type of a manifest's raw bytes. */
export interface ManifestBytes {
  readonly digest: Digest;
  readonly sizeBytes: number;
  /** The Content-Type that the client sent. Undefined or empty if it sent none. */
  readonly mediaType: string | undefined;
}

export type ReadFacts =
  | {
      readonly ok: true;
      readonly facts: ManifestFacts;
      /** Non-distributable layers, which clients download from other URLs unless they were pushed. They are not in `facts.layers`. */
      readonly optionalLayers: readonly Descriptor[];
    }
  | { readonly ok: false; readonly message: Message; readonly fieldErrors: readonly FieldError[] };

const MEDIA_TYPE_LENGTH_MAX = 256;
/** The record keeps annotations for display and for referrers lists. Beyond these limits, it sets `hasMoreAnnotations`. */
const ANNOTATIONS_MAX = 32;
const ANNOTATION_KEY_LENGTH_MAX = 256;
const ANNOTATION_LENGTH_MAX = 2_048;
const ANNOTATIONS_LENGTH_MAX = 16_384;
const REVISION_LENGTH_MAX = 128;
const PLATFORM_LENGTH_MAX = 128;
const ERRORS_MAX = 16;
const REVISION_KEY = 'org.opencontainers.image.revision';

type Json = Readonly<Record<string, unknown>>;

/**
 * Validates a manifest and extracts the fields that its catalog record stores. It accepts OCI image-spec 1.1 manifests and
 * indexes, and Docker schema 2 manifests and lists.
 *
 * @param value the parsed JSON, which is untrusted
 */
export function readManifestFacts(value: unknown, { digest, sizeBytes, mediaType }: ManifestBytes): ReadFacts {
  const reader = new Reader();
  const facts = reader.manifest(value, mediaType);
  if (reader.fieldErrors.length > 0 || facts === undefined) return invalidManifest(reader.fieldErrors);
  return { ok: true, facts: { digest, sizeBytes, ...facts }, optionalLayers: reader.optionalLayers };
}

/** Returns the result for a manifest that failed validation, with a message that lists all errors. */
export function invalidManifest(fieldErrors: readonly FieldError[]): ReadFacts {
  const problems = fieldErrors.map(({ pointer, detail }) =>
    pointer === '' ? detail : msg('images.manifest-field-error', { pointer, problem: detail }),
  );
  return { ok: false, message: msg('images.manifest-invalid', { problems }), fieldErrors };
}

/** Returns the artifact type to show in a referrers list (OCI distribution-spec 1.1, "Listing Referrers"). */
export const artifactTypeOf = (facts: Pick<ManifestFacts, 'artifactType' | 'config'>): string | undefined =>
  facts.artifactType ?? facts.config?.mediaType;

/** Returns the git commit from the labels of a parsed image config. It is used when the manifest has no revision annotation. */
export function revisionOfConfig(config: unknown): string | undefined {
  const { config: inner } = isMapping(config) ? config : {};
  const { Labels: labels } = isMapping(inner) ? inner : {};
  return isMapping(labels) ? revisionOf(labels[REVISION_KEY]) : undefined;
}

const revisionOf = (text: unknown): string | undefined =>
  typeof text === 'string' && text !== '' && text.length <= REVISION_LENGTH_MAX ? text : undefined;

/** Reads a manifest field by field. It continues after a validation error, so that all errors are reported together. */
class Reader {
  readonly fieldErrors: FieldError[] = [];
  readonly optionalLayers: Descriptor[] = [];

  manifest(value: unknown, sentType: string | undefined): Omit<ManifestFacts, 'digest' | 'sizeBytes'> | undefined {
    if (!isMapping(value)) return this.#invalid('', msg('images.field-not-object'));
    const mediaType = this.#mediaType(value, sentType);
    if (mediaType === undefined) return undefined;
    const isIndex = kindOfManifest(mediaType) === 'index';
    if (isIndex ? isSet(value.layers) || isSet(value.config) : isSet(value.manifests)) {
      // A document that clients could read as either an image or an index has two meanings under one digest (CVE-2021-41190).
      return this.#invalid(isIndex ? '/layers' : '/manifests', msg('images.field-not-allowed', { mediaType }));
    }
    const config = isIndex ? undefined : this.#descriptor(value.config, '/config');
    const layers = this.#list(value.layers, '/layers', limits.layersPerManifest, (item, at) => this.#layer(item, at));
    const { manifests, blobs } = this.#listed(value.manifests, '/manifests');
    const subject = isSet(value.subject) ? this.#descriptor(value.subject, '/subject')?.digest : undefined;
    const artifactType = this.#artifactType(value.artifactType, config);
    const all = annotationsOf(value);
    const annotations = limitAnnotations(all);
    const hasMoreAnnotations = Object.keys(all).length > Object.keys(annotations ?? {}).length;
    const revision = isMapping(value.annotations) ? revisionOf(value.annotations[REVISION_KEY]) : undefined;
    return {
      mediaType,
      ...(config === undefined ? {} : { config }),
      layers: isIndex ? blobs : layers,
      manifests,
      ...(subject === undefined ? {} : { subject }),
      ...(artifactType === undefined ? {} : { artifactType }),
      ...(annotations === undefined ? {} : { annotations }),
      ...(hasMoreAnnotations ? { hasMoreAnnotations } : {}),
      ...(revision === undefined ? {} : { revision }),
    };
  }

  /** Takes the media type from the manifest or the Content-Type, which must agree. If neither has one, infers it from the fields. */
  #mediaType(value: Json, sentType: string | undefined): string | undefined {
    const sent = bare(sentType);
    const own = isSet(value.mediaType) ? value.mediaType : undefined;
    if (own !== undefined && typeof own !== 'string')
      return this.#invalid('/mediaType', msg('images.field-not-string'));
    if (own !== undefined && sent !== undefined && own !== sent) {
      return this.#invalid(
        '/mediaType',
        msg('images.field-media-type-mismatch', { mediaType: own.slice(0, MEDIA_TYPE_LENGTH_MAX), sent }),
      );
    }
    const mediaType = own ?? sent ?? guessed(value);
    const kind = kindOfManifest(mediaType);
    if (kind === 'schema1' || value.schemaVersion === 1) {
      return this.#invalid('/schemaVersion', msg('images.field-schema-1'));
    }
    if (kind === undefined) {
      return this.#invalid(
        '/mediaType',
        msg('images.field-unsupported-media-type', { mediaType: mediaType.slice(0, MEDIA_TYPE_LENGTH_MAX) }),
      );
    }
    return value.schemaVersion === 2 ? mediaType : this.#invalid('/schemaVersion', msg('images.field-schema-version'));
  }

  #list<T>(value: unknown, pointer: string, max: number, read: (item: unknown, at: string) => T | undefined): T[] {
    // Go clients encode an empty list as null.
    if (!isSet(value)) return [];
    if (!Array.isArray(value)) return this.#invalid(pointer, msg('images.field-not-array')) ?? [];
    if (value.length > max)
      return this.#invalid(pointer, msg('images.field-too-many-items', { count: value.length, max })) ?? [];
    return value.flatMap((item: unknown, index) => read(item, `${pointer}/${index}`) ?? []);
  }

  /** Reads the entries of an index. BuildKit caches list blobs there instead of manifests: their layers and a cache config. */
  #listed(value: unknown, pointer: string): { manifests: PlatformDescriptor[]; blobs: Descriptor[] } {
    const { manifestsPerIndex, layersPerManifest } = limits;
    const all = this.#list(value, pointer, manifestsPerIndex + layersPerManifest, (item, at) =>
      this.#platformDescriptor(item, at),
    );
    const manifests = all.filter(({ mediaType }) => kindOfManifest(mediaType) !== undefined);
    const blobs = all.filter(({ mediaType }) => kindOfManifest(mediaType) === undefined);
    if (manifests.length > manifestsPerIndex || blobs.length > layersPerManifest) {
      this.#invalid(
        pointer,
        msg('images.field-index-too-large', { maxManifests: manifestsPerIndex, maxBlobs: layersPerManifest }),
      );
    }
    return { manifests, blobs };
  }

  #layer(value: unknown, pointer: string): Descriptor | undefined {
    const layer = this.#descriptor(value, pointer);
    const urls = isMapping(value) && Array.isArray(value.urls) ? value.urls : [];
    if (layer === undefined || !isOptionalLayer(layer.mediaType, urls.length > 0)) return layer;
    this.optionalLayers.push(layer);
    return undefined;
  }

  #platformDescriptor(value: unknown, pointer: string): PlatformDescriptor | undefined {
    const descriptor = this.#descriptor(value, pointer);
    const platform = isMapping(value) ? platformText(value.platform) : undefined;
    if (descriptor === undefined || platform === undefined) return descriptor;
    return { ...descriptor, platform };
  }

  #descriptor(value: unknown, pointer: string): Descriptor | undefined {
    if (!isSet(value)) return this.#invalid(pointer, msg('images.field-required'));
    if (!isMapping(value)) return this.#invalid(pointer, msg('images.field-not-descriptor'));
    const { digest, size, mediaType } = value;
    if (typeof digest !== 'string' || !isDigest(digest)) {
      return this.#invalid(`${pointer}/digest`, msg('images.field-not-digest'));
    }
    if (typeof size !== 'number' || !Number.isSafeInteger(size) || size < 0 || size > limits.blobBytes) {
      return this.#invalid(`${pointer}/size`, msg('images.field-size-range', { max: limits.blobBytes }));
    }
    if (!isMediaType(mediaType)) return this.#invalid(`${pointer}/mediaType`, msg('images.field-not-media-type'));
    return { digest, sizeBytes: size, mediaType };
  }

  /** Before OCI 1.1, artifacts declared their type in the media type of their config. */
  #artifactType(value: unknown, config: Descriptor | undefined): string | undefined {
    if (!isSet(value) || value === '') {
      return config === undefined || isImageConfig(config.mediaType) ? undefined : config.mediaType;
    }
    return isMediaType(value) ? value : this.#invalid('/artifactType', msg('images.field-not-media-type'));
  }

  #invalid(pointer: string, detail: Message): undefined {
    if (this.fieldErrors.length < ERRORS_MAX) this.fieldErrors.push({ pointer, detail });
  }
}

/** Accepts any visible ASCII. The exact syntax is left to the registration of media types (RFC 6838, section 4.2). */
const isMediaType = (value: unknown): value is string =>
  typeof value === 'string' && value.length <= MEDIA_TYPE_LENGTH_MAX && /^[\x21-\x7e]+$/.test(value);

const isSet = (value: unknown): boolean => value !== undefined && value !== null;

/** Strips the parameters from a Content-Type. Returns undefined for an empty or generic type. */
function bare(sentType: string | undefined): string | undefined {
  const type = (sentType ?? '').split(';')[0]?.trim() ?? '';
  return type === '' || type === 'application/json' || type === 'application/octet-stream' ? undefined : type;
}

const guessed = (value: Json): string =>
  isSet(value.manifests) ? 'application/vnd.oci.image.index.v1+json' : 'application/vnd.oci.image.manifest.v1+json';

/** Formats a platform, such as `linux/arm/v7`. Returns undefined for `unknown/unknown`, which builders use for attestations. */
export function platformText(value: unknown): string | undefined {
  if (!isMapping(value)) return undefined;
  const { os, architecture, variant } = value;
  const isNamed = typeof os === 'string' && typeof architecture === 'string' && os !== 'unknown';
  if (!isNamed || os === '' || architecture === '') return undefined;
  const text = [os, architecture, ...(typeof variant === 'string' && variant !== '' ? [variant] : [])].join('/');
  return text.length <= PLATFORM_LENGTH_MAX ? text : undefined;
}

/** Returns all annotations of a parsed manifest. Values that are not strings are not annotations. */
export function annotationsOf(manifest: unknown): Record<string, string> {
  const entries = isMapping(manifest) && isMapping(manifest.annotations) ? Object.entries(manifest.annotations) : [];
  return Object.fromEntries(entries.filter((entry): entry is [string, string] => typeof entry[1] === 'string'));
}

/** Returns the first annotations that fit within the limits. */
function limitAnnotations(value: Record<string, string>): Record<string, string> | undefined {
  const kept: [string, string][] = [];
  let remaining = ANNOTATIONS_LENGTH_MAX;
  for (const [key, text] of Object.entries(value)) {
    if (kept.length >= ANNOTATIONS_MAX) break;
    if (key.length > ANNOTATION_KEY_LENGTH_MAX || text.length > ANNOTATION_LENGTH_MAX) continue;
    if (key.length + text.length > remaining) continue;
    remaining -= key.length + text.length;
    kept.push([key, text]);
  }
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}
