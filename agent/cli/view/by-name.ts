const sortKeyOf = (name: string): string => name.replaceAll(/\d+/g, (digits) => digits.padStart(20, '0'));

/** Orders items by name, with `web-2` before `web-10`. `localeCompare` would load a collator, which is a tenth of the time of `shoal ps`. */
export function byName(a: { readonly name: string }, b: { readonly name: string }): number {
  const left = sortKeyOf(a.name);
  const right = sortKeyOf(b.name);
  return Number(left > right) - Number(left < right);
}
