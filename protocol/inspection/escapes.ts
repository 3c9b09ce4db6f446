/** A part of a log line: either text without ESC characters, or the parameters of an SGR sequence (ECMA-48 section 8.3.117). */
export type LinePart = { readonly text: string } | { readonly sgr: string };

const ESC = '\u001b';
/** Matches a control sequence (ECMA-48 section 5.4): parameters, intermediates and final byte. A truncated line lacks the final byte. */
const CSI = /\[([0-?]*)([ -/]*)([@-~]?)/y;
/** Parameters with `<`, `=`, `>` or `?` are vendor-specific. Such a sequence sets no colour, even if it ends with `m`. */
const SGR_PARAMETERS = /^[0-9:;]*$/;
/** Matches a string terminator: BEL or ST. */
const STRING_END = new RegExp(`\u0007|${ESC}\\\\`, 'g');
/** Matches the remaining escape sequences, which need no terminator. */
const SHORT = /[ -/]*[0-~]/y;

/**
 * Splits a log line into the parts that clients may display: text and colours. All other escape sequences are removed, so that
 * container output cannot move the cursor or set the window title. Other control characters stay in the text.
 */
export function partsOf(line: string): readonly LinePart[] {
  const parts: LinePart[] = [];
  let at = 0;
  while (at < line.length) {
    const next = line.indexOf(ESC, at);
    const text = line.slice(at, next < 0 ? undefined : next);
    if (text !== '') parts.push({ text });
    if (next < 0) break;
    const { end, sgr } = escapeAt(line, next + 1);
    if (sgr !== undefined) parts.push({ sgr });
    at = end;
  }
  return parts;
}

/** Returns the index after an escape sequence, and its parameters if it sets colours. */
function escapeAt(line: string, start: number): { readonly end: number; readonly sgr?: string } {
  CSI.lastIndex = start;
  const control = CSI.exec(line);
  if (control !== null) {
    const [, parameters = '', intermediates, final] = control;
    const isSgr = final === 'm' && intermediates === '' && SGR_PARAMETERS.test(parameters);
    return { end: CSI.lastIndex, ...(isSgr ? { sgr: parameters } : {}) };
  }
  // OSC, DCS, SOS, PM and APC contain a string that ends with ST. OSC may also end with BEL.
  if (/[\]PX^_]/.test(line[start] ?? '')) {
    // Search only for the nearest terminator, so that a line full of these sequences stays cheap to parse.
    STRING_END.lastIndex = start;
    return { end: STRING_END.test(line) ? STRING_END.lastIndex : line.length };
  }
  SHORT.lastIndex = start;
  return { end: SHORT.test(line) ? SHORT.lastIndex : start };
}
