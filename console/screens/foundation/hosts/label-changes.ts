type Labels = Readonly<Record<string, string>>;

/** The label patch to send, or the first invalid line. */
export type LabelChanges =
  | { readonly ok: true; readonly labels: Readonly<Record<string, string | null>> }
  | { readonly ok: false; readonly line: string };

const LINE = /^([a-zA-Z0-9](?:[a-zA-Z0-9._/-]{0,126}[a-zA-Z0-9])?)(?:=(.{0,1024}))?$/;

/** Compares the labels with `key=value` lines and returns a patch. A label without a line is set to null, which removes it. */
export function labelChanges(before: Labels, text: string): LabelChanges {
  const after: Record<string, string> = {};
  for (const line of text.split('\n').map((one) => one.trim())) {
    if (line === '') continue;
    const match = LINE.exec(line);
    if (match?.[1] === undefined) return { ok: false, line };
    after[match[1]] = match[2] ?? '';
  }
  const set = Object.entries(after).filter(([key, value]) => before[key] !== value);
  const gone = Object.keys(before).filter((key) => !Object.hasOwn(after, key));
  return { ok: true, labels: Object.fromEntries([...set, ...gone.map((key) => [key, null] as const)]) };
}
