import { hasFiles } from '../../../../protocol/compose/source/stack-source.ts';
import type { Values } from '../../../../protocol/foundation/mask-text.ts';
import { union } from '../core/inventory.ts';
import type { PlanRequest } from './plan-request.ts';
import type { LoadedStack, StackLoader } from './stack-loader.ts';

/** A shorter value could be part of any text by chance. */
const VALUE_LENGTH_MIN = 6;

const decode = (base64 = ''): string => Buffer.from(base64, 'base64').toString();

/** Yields each text of a document with its place, such as `apps.web.spec.env.MODE`. The order of a list is no part of a place. */
function* textsOf(value: unknown, place = ''): Generator<readonly [place: string, text: string]> {
  if (typeof value === 'string') yield [place, place.endsWith('Base64') ? decode(value) : value];
  else if (Array.isArray(value)) for (const item of value) yield* textsOf(item, `${place}.${item?.name ?? ''}`);
  else if (typeof value === 'object' && value !== null)
    for (const [key, part] of Object.entries(value)) yield* textsOf(part, `${place}.${key}`);
}

/** Lists where a load has put a value. Interpolation can change a value, and env files and mounts pass one without interpolation. */
const placesOf = ({ usage, document }: LoadedStack) => {
  const texts = [...textsOf(document)];
  return (name: string, value: string): string[] => [
    ...usage.lookups.flatMap((lookup) => (lookup.name === name ? (lookup.at?.key ?? '') : [])),
    ...texts.flatMap(([place, text]) => (value.length >= VALUE_LENGTH_MIN && text.includes(value) ? place : [])),
  ];
};

/**
 * Names the stored variables and secret files that a request uses where the stored source does not, for example in a command that
 * prints them. A value that the request itself contains is known to its sender, and may go anywhere.
 */
export function movedValues(loader: StackLoader, { compose = {} }: PlanRequest, loaded: LoadedStack): string[] {
  const { stored } = loader;
  const sent = [...textsOf(compose)].map(([, text]) => text);
  const withheld = [
    ...stored.variables.flatMap(
      ({ name, value = '', fileValue = '' }): Values => [
        [name, value],
        [name, fileValue],
      ],
    ),
    ...stored.files.flatMap(
      ({ path, holds, contentBase64 }): Values => (holds === 'secret' ? [[path, decode(contentBase64)]] : []),
    ),
  ].filter(([, value]) => value !== '' && !sent.some((text) => text.includes(value)));
  if (withheld.length === 0) return [];
  const before = hasFiles(stored) ? placesOf(loader.load({})) : () => [];
  const after = placesOf(loaded);
  const isMoved = (name: string, value: string) => {
    const known = new Set(before(name, value));
    return after(name, value).some((place) => !known.has(place));
  };
  return union(withheld.flatMap(([name, value]) => (isMoved(name, value) ? name : [])));
}
