// The pieces of nftables scripts. Callers check their values with `literals.ts`.

export const chain = (name: string, rules: readonly string[]): string => `chain ${name} {\n  ${rules.join('\n  ')}\n}`;

export const elements = (list: readonly string[]): string =>
  list.length === 0 ? '' : ` elements = { ${list.join(', ')} };`;

export const set = (name: string, type: string, list: readonly string[]): string =>
  `set ${name} { type ${type};${elements([...new Set(list)])} }`;

/** Renders the commands that replace a table, whether or not it exists. */
export const replaceTable = (table: string, content: string): string =>
  `table ${table}\ndelete table ${table}\ntable ${table} {\n${content}\n}\n`;
