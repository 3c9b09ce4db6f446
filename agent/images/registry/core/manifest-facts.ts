import { type Digest, isDigest } from '../../../../protocol/digest.ts';
import type { FieldError } from '../../../../protocol/errors.ts';
import { isMapping, withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Descriptor, ManifestFacts, PlatformDescriptor } from '../../../../protocol/schemas/images/image.ts';
import { annotationFactsOf } from './annotations.ts';
import { isImageConfig, isOptionalLayer, kindOfManifest } from './media-types.ts';

/*
 * Validates a manifest that a client has pushed or an upstream registry has sent, and extracts what its catalog record stores.
 *
 * - A manifest is either an image, with a config and layers, or an index of other manifests. A document with the fields of both is refused,
 *   because clients could read two different things under one digest (CVE-2021-41190).
 * - Its own media type and the Content-Type must agree. Docker's schema 1 is refused.
 * - Every list and text that the record stores has a limit. Unknown fields are ignored, and `null` counts as absent, as Go clients send it.
 * - The errors of all fields are reported together, unless the kind of the manifest is unclear.
 */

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
const PLATFORM_LENGTH_MAX = 128;
const ERRORS_MAX = 16;

type Json = Readonly<Record<string, unknown>>;

/** What a manifest refers to. */
type Contents = Pick<ManifestFacts, 'config' | 'layers' | 'manifests'>;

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

/** Reads a manifest field by field. It continues after a validation error, so that all errors are reported together. */
class Reader {
  readonly fieldErrors: FieldError[] = [];
  readonly optionalLayers: Descriptor[] = [];

  manifest(value: unknown, sentType: string | undefined): Omit<ManifestFacts, 'digest' | 'sizeBytes'> | undefined {
    if (!isMapping(value)) return this.#invalid('', msg('images.field-not-object'));
    const mediaType = this.#mediaType(value, sentType);
    if (mediaType === undefined) return undefined;
    const contents =
      kindOfManifest(mediaType) === 'index' ? this.#index(value, mediaType) : this.#image(value, mediaType);
    if (contents === undefined) return undefined;
    const subject = isSet(value.subject) ? this.#descriptor(value.subject, '/subject')?.digest : undefined;
    const artifactType = this.#artifactType(value.artifactType, contents.config);
    return { mediaType, ...contents, ...withoutUndefined({ subject, artifactType }), ...annotationFactsOf(value) };
  }

  /** Returns the media type of the manifest, if Shoal supports it. */
  #mediaType(value: Json, sentType: string | undefined): string | undefined {
    const mediaType = this.#declaredType(value, sentType);
    if (mediaType === undefined) return undefined;
    const kind = kindOfManifest(mediaType);
    if (kind === 'schema1' || value.schemaVersion === 1)
      return this.#invalid('/schemaVersion', msg('images.field-schema-1'));
    if (kind === undefined)
      return this.#invalid('/mediaType', msg('images.field-unsupported-media-type', { mediaType: cut(mediaType) }));
    if (value.schemaVersion !== 2) return this.#invalid('/schemaVersion', msg('images.field-schema-version'));
    return mediaType;
  }

  /** Takes the media type from the manifest or the Content-Type. If neither has one, infers it from the fields. */
  #declaredType(value: Json, sentType: string | undefined): string | undefined {
    const sent = specificTypeOf(sentType);
    const own = value.mediaType;
    if (!isSet(own)) return sent ?? inferredTypeOf(value);
    if (typeof own !== 'string') return this.#invalid('/mediaType', msg('images.field-not-string'));
    if (sent !== undefined && own !== sent)
      return this.#invalid('/mediaType', msg('images.field-media-type-mismatch', { mediaType: cut(own), sent }));
    return own;
  }

  #image(value: Json, mediaType: string): Contents | undefined {
    if (isSet(value.manifests)) return this.#invalid('/manifests', msg('images.field-not-allowed', { mediaType }));
    const config = this.#descriptor(value.config, '/config');
    const layers = this.#list(value.layers, '/layers', limits.layersPerManifest, (item, at) => this.#layer(item, at));
    return { ...(config && { config }), layers, manifests: [] };
  }

  /** BuildKit caches list blobs in an index instead of manifests: their layers and a cache config. Those count as its layers. */
  #index(value: Json, mediaType: string): Contents | undefined {
    if (isSet(value.layers) || isSet(value.config))
      return this.#invalid('/layers', msg('images.field-not-allowed', { mediaType }));
    const { manifestsPerIndex: maxManifests, layersPerManifest: maxBlobs } = limits;
    const entries = this.#list(value.manifests, '/manifests', maxManifests + maxBlobs, (item, at) =>
      this.#platformDescriptor(item, at),
    );
    const manifests = entries.filter((entry) => kindOfManifest(entry.mediaType) !== undefined);
    const blobs = entries.filter((entry) => kindOfManifest(entry.mediaType) === undefined);
    if (manifests.length > maxManifests || blobs.length > maxBlobs)
      this.#invalid('/manifests', msg('images.field-index-too-large', { maxManifests, maxBlobs }));
    return { layers: blobs, manifests };
  }

  /** Returns the valid items of an optional list. */
  #list<T>(value: unknown, pointer: string, max: number, read: (item: unknown, at: string) => T | undefined): T[] {
    if (!isSet(value)) return [];
    if (!Array.isArray(value)) return this.#invalid(pointer, msg('images.field-not-array')) ?? [];
    if (value.length > max)
      return this.#invalid(pointer, msg('images.field-too-many-items', { count: value.length, max })) ?? [];
    return value.flatMap((item: unknown, index) => read(item, `${pointer}/${index}`) ?? []);
  }

  /** Returns a layer that the registry must have. An optional one goes to `optionalLayers` instead. */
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
    if (!isBlobSize(size)) {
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

  /** Records an error. It returns undefined, so that a reader of a field can return its result. */
  #invalid(pointer: string, detail: Message): undefined {
    if (this.fieldErrors.length < ERRORS_MAX) this.fieldErrors.push({ pointer, detail });
  }
}

/** Accepts any visible ASCII. The exact syntax is left to the registration of media types (RFC 6838, section 4.2). */
const isMediaType = (value: unknown): value is string =>
  typeof value === 'string' && value.length <= MEDIA_TYPE_LENGTH_MAX && /^[\x21-\x7e]+$/.test(value);

const isBlobSize = (value: unknown): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 && value <= limits.blobBytes;

/** Shortens an untrusted media type for an error message. */
const cut = (mediaType: string): string => mediaType.slice(0, MEDIA_TYPE_LENGTH_MAX);

const isSet = (value: unknown): boolean => value !== undefined && value !== null;

const isText = (value: unknown): value is string => typeof value === 'string' && value !== '';

/** Strips the parameters from a Content-Type. Returns undefined for an empty or generic type. */
function specificTypeOf(sentType: string | undefined): string | undefined {
  const type = (sentType ?? '').split(';')[0]?.trim() ?? '';
  return type === '' || type === 'application/json' || type === 'application/octet-stream' ? undefined : type;
}

const inferredTypeOf = (value: Json): string =>
  isSet(value.manifests) ? 'application/vnd.oci.image.index.v1+json' : 'application/vnd.oci.image.manifest.v1+json';

/** Formats a platform, such as `linux/arm/v7`. Returns undefined for `unknown/unknown`, which builders use for attestations. */
export function platformText(value: unknown): string | undefined {
  if (!isMapping(value)) return undefined;
  const { os, architecture, variant } = value;
  if (!isText(os) || !isText(architecture) || os === 'unknown') return undefined;
  const text = [os, architecture, variant].filter(isText).join('/');
  return text.length <= PLATFORM_LENGTH_MAX ? text : undefined;
}
