import { createHash } from 'node:crypto';
import type { TSchema } from 'typebox';
import { recordKinds } from '../../agent/daemon/modules.ts';
import { featureOf, HARDENING } from '../../protocol/features.ts';
import { Command } from '../../protocol/schemas/commands.ts';

/** What a release can read: its features, and a fingerprint for each command and record kind. */
export interface Formats {
  readonly features: readonly string[];
  readonly commands: Readonly<Record<string, string | undefined>>;
  readonly records: Readonly<Record<string, string | undefined>>;
}

const ANNOTATIONS = new Set(['description', 'title', 'examples', '$id']);

/** Returns the formats that this build writes in a mesh that supports only the given features. */
export function formatsWith(features: readonly string[]): Formats {
  return {
    features,
    commands: Object.fromEntries(
      Command.anyOf.map((each) => [each.properties.kind.const, fingerprint(each, features)]),
    ),
    records: Object.fromEntries(recordKinds.map(({ name, schema }) => [name, fingerprint(schema, features)])),
  };
}

/** Hashes a schema without its annotations and the parts that need other features. Returns undefined if nothing is left. */
export function fingerprint(schema: TSchema, features: readonly string[]): string | undefined {
  const canonical = (node: unknown, isFieldList = false): string | undefined => {
    if (typeof node !== 'object' || node === null) return JSON.stringify(node);
    if (Array.isArray(node)) return `[${node.flatMap((item) => canonical(item) ?? []).sort()}]`;
    const feature = featureOf(node);
    if (feature !== undefined && !features.includes(feature)) return undefined;
    const entries = Object.entries(node).flatMap(([key, value]) => {
      const text = canonical(value, !isFieldList && key === 'properties');
      return text === undefined || (!isFieldList && ANNOTATIONS.has(key)) ? [] : `${key}:${text}`;
    });
    return `{${entries.sort()}}`;
  };
  const text = canonical(schema);
  return text && createHash('sha256').update(text).digest('hex').slice(0, 16);
}

/** Hashes the schema of a call's body without the optional fields of open objects, which other releases ignore or omit. */
export function bodyFingerprint(schema: TSchema, features: readonly string[]): string | undefined {
  const essential = JSON.stringify(schema, (_key, node) => {
    if (node?.type !== 'object' || node.properties === undefined || node.additionalProperties === false) return node;
    const required = Object.entries(node.properties).filter(([name]) => node.required?.includes(name));
    return { ...node, properties: Object.fromEntries(required) };
  });
  // Part of a pattern cannot carry a mark. Audit files of the surplus chain exist only once all members have the feature.
  const released = features.includes(HARDENING) ? essential : essential.replaceAll('|refused|surplus)', '|refused)');
  return fingerprint(JSON.parse(released), features);
}
