import type { Digest } from '../../../protocol/digest.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { invalidManifest, type ReadFacts, readManifestFacts } from './core/manifest-facts.ts';

/** Parses and validates the raw bytes of a manifest, from a client or from an upstream registry. */
export function readManifest(bytes: Uint8Array, mediaType: string, digest: Digest): ReadFacts {
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    return invalidManifest([{ pointer: '', detail: msg('images.field-not-json') }]);
  }
  return readManifestFacts(value, { digest, sizeBytes: bytes.length, mediaType });
}
