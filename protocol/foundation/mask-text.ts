/** Values that must not be shown, each with the name that is shown instead. */
export type Values = readonly (readonly [name: string, value: string])[];

/** A shorter value is part of many texts by chance. */
const VALUE_LENGTH_MIN = 4;

/** Returns a function that replaces each value in a text with `${NAME}`. It does not recognize a value that was encoded. */
export function textMaskOf(values: Values): (text: string) => string {
  const hidden = values
    .filter(([, value]) => value.length >= VALUE_LENGTH_MIN)
    .sort(([, a], [, b]) => b.length - a.length);
  return (text) => hidden.reduce((rest, [name, value]) => replaceValue(rest, name, value), text);
}

/** A long text has been cut, possibly within a value. Names are in lower case. */
function replaceValue(text: string, name: string, value: string): string {
  const placeholder = `\${${name}}`;
  const masked = text
    .split(value)
    .flatMap((part) => part.split(value.toLowerCase()))
    .join(placeholder);
  const cutAt = masked.indexOf(value.slice(0, 2 * VALUE_LENGTH_MIN));
  const isCut = cutAt >= 0 && value.startsWith(masked.slice(cutAt).replace(/…$/, ''));
  return isCut ? masked.slice(0, cutAt) + placeholder : masked;
}
