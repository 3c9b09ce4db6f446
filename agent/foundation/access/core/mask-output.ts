import { fromDetail, toDetail } from '../../../../protocol/messages/message.ts';
import { isMessage } from '../../../../protocol/messages/template.ts';
import { mapFreeText } from './hide-config.ts';

type Fields = Record<string, unknown>;
type Mask = (text: string) => string;

/** What precedes the output of a container in the reason of its failure. */
const MARKER = '; last output: ';
/** The smallest limit of a `detail`. A mask can be longer than its value, and must not take a text over its limit. */
const DETAIL_LIMIT_MIN = 256;

/** Masks the output in an object's `detail`. A detail that was too long for its coded form is one plain text. */
function maskDetail(fields: Fields, detail: string, mask: Mask): Fields {
  const { codedDetail, ...rest } = fields;
  const message = fromDetail({ detail, codedDetail: isMessage(codedDetail) ? codedDetail : undefined });
  const masked = mapFreeText(message, (text, name) => {
    if (name === 'output') return mask(text);
    const index = text.indexOf(MARKER);
    return index < 0 ? text : text.slice(0, index + MARKER.length) + mask(text.slice(index + MARKER.length));
  });
  if (JSON.stringify(masked) === JSON.stringify(message)) return fields;
  return { ...rest, ...toDetail(masked, Math.max(detail.length, DETAIL_LIMIT_MIN)) };
}

/**
 * Masks a stack's values wherever a response quotes the last output of one of its containers, such as in a failed run.
 *
 * @param maskOf is called at most once for each stack
 */
export function maskQuotedOutput(body: unknown, maskOf: (stack: string) => Mask): unknown {
  if (!JSON.stringify(body)?.includes(MARKER)) return body;
  const masks = new Map<string, Mask>();
  function visit(value: unknown, outerStack?: string): unknown {
    if (Array.isArray(value)) return value.map((item) => visit(item, outerStack));
    if (typeof value !== 'object' || value === null) return value;
    const stack = 'stack' in value && typeof value.stack === 'string' ? value.stack : outerStack;
    const fields = Object.fromEntries(Object.entries(value).map(([key, part]) => [key, visit(part, stack)]));
    const { detail } = fields;
    if (stack === undefined || typeof detail !== 'string' || !detail.includes(MARKER)) return fields;
    const mask = masks.get(stack) ?? maskOf(stack);
    masks.set(stack, mask);
    return maskDetail(fields, detail, mask);
  }
  return visit(body);
}
