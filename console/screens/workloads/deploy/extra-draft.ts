import type { ExtraSpec, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { parseScratchMount } from '../../../../protocol/storage/volume-mounts.ts';
import { parseBytes, writeBytes } from '../../../../protocol/units.ts';
import { eachLine, lines, parseEnv, writeVolume } from '../../../format/rules.ts';

export type ExtraField = 'name' | 'image' | 'command' | 'env' | 'scratch' | 'memory';

/** The form's text for a sidecar or init container. Properties of `before` that have no form field are preserved. */
export interface ExtraDraft extends Readonly<Record<ExtraField, string>> {
  readonly key: string;
  readonly list: 'sidecars' | 'initContainers';
  readonly before: ExtraSpec;
}

export const extraDraftOf = (list: ExtraDraft['list'], key: string, before: ExtraSpec): ExtraDraft => ({
  key,
  list,
  before,
  name: before.name,
  image: before.image,
  command: (before.command ?? []).join('\n'),
  env: Object.entries(before.env ?? {})
    .map((pair) => pair.join('='))
    .join('\n'),
  scratch: (before.scratch ?? []).map(writeVolume).join('\n'),
  memory: before.memoryBytes === undefined ? '' : writeBytes(before.memoryBytes),
});

export const extraDraftsOf = (spec: VersionSpec | undefined): readonly ExtraDraft[] =>
  (['initContainers', 'sidecars'] as const).flatMap((list) =>
    (spec?.[list] ?? []).map((extra, index) => extraDraftOf(list, `${list}-${index}`, extra)),
  );

/** Converts a draft to a container. A field that is unchanged or cannot be parsed keeps its previous value. */
export function extraOf(draft: ExtraDraft): { readonly extra: ExtraSpec; readonly unparsed: readonly ExtraField[] } {
  const untouched = extraDraftOf(draft.list, draft.key, draft.before);
  const extra: ExtraSpec = { ...draft.before, name: draft.name.trim(), image: draft.image.trim() };
  const unparsed: ExtraField[] = [];
  const read = <K extends 'command' | 'env' | 'scratch' | 'memoryBytes'>(
    field: ExtraField,
    property: K,
    parse: (text: string) => ExtraSpec[K] | undefined,
  ): void => {
    if (draft[field] === untouched[field]) return;
    const value = parse(draft[field]);
    if (draft[field].trim() === '') delete extra[property];
    else if (value === undefined) unparsed.push(field);
    else extra[property] = value;
  };
  // A field with one value per line cannot represent multi-line values, so those must be edited as YAML.
  const isSplit = (values: readonly string[] = []) => values.some((value) => value.includes('\n'));
  read('command', 'command', (text) => (isSplit(draft.before.command) ? undefined : lines(text)));
  read('env', 'env', (text) => (isSplit(Object.values(draft.before.env ?? {})) ? undefined : parseEnv(text)));
  read('scratch', 'scratch', eachLine(parseScratchMount));
  read('memory', 'memoryBytes', parseBytes);
  return { extra, unparsed };
}

/** Converts the drafts to the spec's lists. Empty lists are omitted. */
export const extraListsOf = (drafts: readonly ExtraDraft[]): Pick<VersionSpec, ExtraDraft['list']> =>
  Object.fromEntries(
    [...Map.groupBy(drafts, ({ list }) => list)].map(([list, own]) => [list, own.map((draft) => extraOf(draft).extra)]),
  );
