const NAME = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;

/** Checks the name of a group, app, cluster or host. It mirrors the `Name` schema, which is too large for the first load. */
export const isName = (text: string): boolean => NAME.test(text);

/** Checks that the text is an integer from 1 to `max`. */
export const isCount = (text: string, max: number): boolean =>
  /^\d{1,7}$/.test(text) && Number(text) >= 1 && Number(text) <= max;
