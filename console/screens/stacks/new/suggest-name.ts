/** Turns any text into a name that is not in use, so that a new deploy replaces nothing. An empty text gives no name. */
export function uniqueName(text: string, taken: readonly string[]): string {
  const base = text
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, 40)
    .replace(/^-|-$/g, '');
  let name = base;
  for (let count = 2; taken.includes(name); count++) name = `${base}-${count}`;
  return name;
}

/** Returns the name of the repository in a git URL. */
export const nameInUrl = (url: string): string =>
  url
    .replace(/(\.git)?\/*$/, '')
    .split(/[/:]/)
    .at(-1) ?? '';

/** Returns the last part of an image's repository. */
export const nameInImage = (image: string): string => image.split('@')[0]?.split('/').at(-1)?.split(':')[0] ?? '';

/** Returns the `name` of a Compose file, or else the name of its first image. It only searches the text, which may be invalid. */
export const nameInCompose = (text: string): string =>
  /^name: *["']?([\w-]+)/m.exec(text)?.[1] ??
  (nameInImage(/\bimage: *["']?([\w./:-]+)/.exec(text)?.[1] ?? '') || (text && 'app'));
