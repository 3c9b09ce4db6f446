/** Fields of a spec that people may write in a friendlier way, by what the API calls them. */
const spellings = { memory: 'memoryBytes', cpu: 'cpuMilli', stopGrace: 'stopGraceMs' } as const;
type Spelling = keyof typeof spellings;

export type ExpandedSpec =
  | { readonly ok: true; readonly spec: Readonly<Record<string, unknown>> }
  | { readonly ok: false; readonly detail: string };

const isSpelling = (key: string): key is Spelling => Object.hasOwn(spellings, key);

/**
 * A spec as people write it in YAML, with the fields of the API: `memory: 256m`, `cpu: 0.5` and `stopGrace: 5s` are understood.
 * Everything else is left as it is for the schema to judge.
 *
 * @param read what the text of each friendlier field stands for
 */
export function expandShorthands(
  written: Readonly<Record<string, unknown>>,
  read: Readonly<Record<Spelling, (text: string) => unknown>>,
): ExpandedSpec {
  const spec: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(written)) {
    if (!isSpelling(key)) spec[key] = value;
    else if (Object.hasOwn(written, spellings[key]))
      return { ok: false, detail: `says both ${key} and ${spellings[key]}` };
    else spec[spellings[key]] = read[key](String(value));
  }
  return { ok: true, spec };
}
