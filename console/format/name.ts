/** Checks that the text is an integer from 1 to `max`. */
export const isCount = (text: string, max: number): boolean =>
  /^\d{1,7}$/.test(text) && Number(text) >= 1 && Number(text) <= max;
