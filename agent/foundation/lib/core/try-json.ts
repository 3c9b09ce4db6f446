import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';

/** The largest host record has half as many values. Each takes up to 100 bytes of memory, and only 2 of JSON. */
export const MESSAGE_VALUES_MAX = 128 * 1_024;
export const DEPTH_MAX = 64;

/** Parses JSON. Returns undefined if the text is invalid. */
export function tryJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/**
 * Parses JSON that a user or an outside server has sent. The caller limits its size. Returns undefined if the text is invalid,
 * because the parser's message may quote a secret.
 *
 * @throws ShoalError too-large
 */
export function tryUntrustedJson(text: string, valuesMax = MESSAGE_VALUES_MAX): unknown {
  checkComplexity(text, valuesMax);
  return tryJson(text);
}

/** Refuses JSON that `tryUntrustedJson` would refuse. @throws ShoalError too-large */
export function checkComplexity(text: string, valuesMax: number): void {
  if (isTooComplex(text, valuesMax))
    throw new ShoalError('too-large', msg('unpack.json-too-complex', { values: valuesMax, depth: DEPTH_MAX }));
}

/** Checks whether JSON has so many values, or nests them so deeply, that an untrusted sender must not make the agent parse it. */
export function isTooComplex(text: string, valuesMax = MESSAGE_VALUES_MAX): boolean {
  let values = 0;
  let depth = 0;
  let isInString = false;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') isInString = !isInString;
    else if (isInString) at += Number(character === '\\');
    else if (character === ']' || character === '}') depth -= 1;
    else if (character === '[' || character === '{' || character === ',') {
      values += 1;
      depth += Number(character !== ',');
      if (values > valuesMax || depth > DEPTH_MAX) return true;
    }
  }
  return false;
}
