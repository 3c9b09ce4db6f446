/** Lists each field of a JSON value with its type, such as "`[].name` (string)". */
function fieldsOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => fieldsOf(item, `${path}[]`));
  if (typeof value !== 'object' || value === null) return [`\`${path || '.'}\` (${typeof value})`];
  // An app has that field only for a minute after a deploy.
  return Object.entries(value).flatMap(([key, item]) => (key === 'probation' ? [] : fieldsOf(item, `${path}.${key}`)));
}

/** Lists the fields that a command has printed with `--json` in a release, and now lacks or prints with another type. */
export function lostFields(command: string, recorded: unknown, current: unknown): string[] {
  const lost = new Set(fieldsOf(recorded)).difference(new Set(fieldsOf(current)));
  return [...lost].map((field) => `\`shoal ${command} --json\` has lost ${field}`);
}
