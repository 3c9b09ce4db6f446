/** Parses the `NAME=VALUE` lines of a pool's credentials, with optional `export` and quotes. Returns the number of an invalid line, never its text. */
export function parseCredentials(text: string): Record<string, string> | number {
  const credentials: Record<string, string> = {};
  for (const [index, line] of text.split('\n').entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const [, name, , value = ''] = /^(?:export +)?([A-Z][A-Z0-9_]*)=(["']?)(.*)\2$/.exec(line.trim()) ?? [];
    if (name === undefined) return index + 1;
    credentials[name] = value;
  }
  return credentials;
}
