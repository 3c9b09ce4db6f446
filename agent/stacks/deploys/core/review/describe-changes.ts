import { isMapping } from '../../../../../protocol/foundation/setting-reader.ts';
import type { FieldChange } from '../../../../../protocol/schemas/stacks/stack-review.ts';
import type { Version } from '../../../../../protocol/schemas/workloads/version.ts';
import { writeBytes, writeCores, writeDuration } from '../../../../../protocol/units.ts';
import { extraFields, pinnedImageOf } from '../../../../../protocol/workloads/extra-containers.ts';
import { HIDDEN } from '../../../../foundation/access/core/hide-config.ts';
import { compareText } from '../../../../foundation/lib/core/order.ts';
import {
  type Change,
  changesBetween,
  type Fields,
  fieldNameOf,
  fieldsOf,
  filterFields,
  parseValue,
  partOf,
  splitKey,
} from '../overrides/fields.ts';
import { hideVariables, type Mask, maskText } from './mask.ts';

const VALUE_LENGTH_MAX = 300;
/** Labels with a digest of something that makes an app restart. */
const OWN_LABEL = /^labels\.stack\.shoal\.([a-z]+).*/;
const ALWAYS_HIDDEN = /^(secret\.|contents\.|policy.*\.(basicAuth|requestHeaders)\.|sha256$|body$)/;
const FREE_TEXT =
  /^(env\.|labels\.|policy.*\.responseHeaders\.|(command|entrypoint|releaseCommand|description|bodyIncludes|to|path)$)/;

/** Formats a value as a user would type it. */
function format(key: string, value: unknown, mask: Mask): string {
  if (ALWAYS_HIDDEN.test(key)) return HIDDEN;
  if (FREE_TEXT.test(key)) return maskText(mask, [value].flat().join(' '), splitKey(key)[1]) || '""';
  if (Array.isArray(value)) return value.map((item) => format(key, item, mask)).join(', ') || '[]';
  if (isMapping(value))
    return Object.entries(value)
      .filter(([, each]) => each !== splitKey(key)[1] || key.startsWith('networks.'))
      .map(
        ([name, each]) =>
          `${name === 'sha256' ? 'content' : fieldNameOf({ path: [name] })}=${format(name, each, mask)}`,
      )
      .join(' ');
  if (typeof value === 'string') return key === 'image' ? value : hideVariables(mask, value);
  if (typeof value !== 'number' || value === 0) return String(value);
  if (key.endsWith('Bytes')) return writeBytes(value);
  if (key.endsWith('Milli')) return writeCores(value);
  return key.endsWith('Ms') ? writeDuration(value) : String(value);
}

export function describeChange(app: string, change: Change, mask: Mask): FieldChange {
  const sides = (['from', 'to'] as const).flatMap((side) => {
    const value = change[side];
    if (value === undefined) return [];
    const text = format(change.path.at(-1) ?? '', parseValue(value), mask);
    return [[side, text.length > VALUE_LENGTH_MAX ? `${text.slice(0, VALUE_LENGTH_MAX).toWellFormed()}...` : text]];
  });
  return { ...(app && { app }), field: fieldNameOf(change), ...Object.fromEntries(sides) };
}

/** Adds the digest to an image, so that a tag that has moved is a difference. */
function imageField(image: string, resolved = image): Fields {
  const [digest = ''] = /@sha256:\w{12}/.exec(resolved) ?? [];
  return fieldsOf({ image: image.replace(/@.*/, '') + digest });
}

type Extras = { readonly [Field in (typeof extraFields)[number]]?: readonly { name: string; image: string }[] };

/** An app that runs, or one of a deploy. */
interface ComparedApp {
  readonly fields: Fields;
  readonly version: Pick<Version, 'resolvedImage' | 'extraImages'> & { readonly spec: Extras & { image: string } };
}

function visibleFields({ fields, version }: ComparedApp): Fields {
  const extras = extraFields.flatMap((field) =>
    (version.spec[field] ?? []).map(({ name, image }) => [
      `${field}.${name}`,
      { ...partOf(fields[`${field}.${name}`]), ...imageField(image, pinnedImageOf(version, name)) },
    ]),
  );
  const labels = Map.groupBy(
    Object.keys(fields)
      .filter((key) => OWN_LABEL.test(key))
      .sort(),
    (key) => key.replace(OWN_LABEL, '$1'),
  );
  return {
    ...filterFields(fields, (key) => key !== 'compose' && !OWN_LABEL.test(key)),
    ...fieldsOf(
      Object.fromEntries([...labels].map(([name, keys]) => [name, keys.map((key) => fields[key])])),
      'contents.',
    ),
    ...imageField(version.spec.image, version.resolvedImage),
    ...Object.fromEntries(extras),
  };
}

/** Lists the differences between two apps, or two states of one, sorted by field. */
export const visibleChanges = (from: ComparedApp, to: ComparedApp): Change[] =>
  changesBetween(visibleFields(from), visibleFields(to)).sort((a, b) => compareText(fieldNameOf(a), fieldNameOf(b)));
