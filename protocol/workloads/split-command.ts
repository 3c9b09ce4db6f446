/**
 * Splits a command line into arguments, with a shell's rules for spaces, quotes and backslashes but without expansion. It returns
 * undefined if a quote is not closed.
 */
export function splitCommand(text: string): readonly string[] | undefined {
  const args: string[] = [];
  let arg: string | undefined;
  let quote = '';
  for (let at = 0; at < text.length; at++) {
    const char = text[at] ?? '';
    if (quote !== '') {
      if (char === quote) quote = '';
      else if (char === '\\' && quote === '"' && /["\\]/.test(text[at + 1] ?? ''))
        arg = (arg ?? '') + (text[++at] ?? '');
      else arg = (arg ?? '') + char;
    } else if (char === '"' || char === "'") {
      quote = char;
      arg ??= '';
    } else if (char === '\\' && at + 1 < text.length) arg = (arg ?? '') + (text[++at] ?? '');
    else if (/\s/.test(char)) {
      if (arg !== undefined) args.push(arg);
      arg = undefined;
    } else arg = (arg ?? '') + char;
  }
  if (quote !== '') return undefined;
  if (arg !== undefined) args.push(arg);
  return args;
}
