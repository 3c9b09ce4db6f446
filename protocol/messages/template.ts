/** A value for a placeholder. */
export type Param = string | number | Message | readonly (string | number | Message)[];

/** A text for users, as a code and parameters, so that a client can show it in any language. */
export interface Message {
  readonly code: string;
  readonly params: { readonly [name: string]: Param };
}

/** The templates of one language, by code. */
export type Templates = Readonly<Record<string, string>>;

/** Matches `{name}`, `{name|singular|plural}` and `{name*separator}`. */
export const PLACEHOLDER = /\{(\w+)(?:\|([^|}]*)\|([^|}]*)|\*([^}]*))?\}/g;

/** The deepest nesting of messages that may be sent or stored. */
const DEPTH_MAX = 10;
/** The longest JSON form of a message that may be sent or stored, in UTF-16 code units. */
export const MESSAGE_JSON_MAX = 8_192;

/** Checks that an untrusted value is a message within the limits on depth and size. */
export const isMessage = (value: unknown): value is Message =>
  hasShape(value, DEPTH_MAX) && JSON.stringify(value).length <= MESSAGE_JSON_MAX;

function hasShape(value: unknown, depthLeft: number): boolean {
  if (depthLeft === 0 || !isRecord(value) || Object.keys(value).length !== 2) return false;
  if (typeof value.code !== 'string' || !isRecord(value.params)) return false;
  return Object.values(value.params)
    .flat()
    .every((item) => typeof item === 'string' || Number.isFinite(item) || hasShape(item, depthLeft - 1));
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** A text may be this long, plus a multiple of its message's JSON form. No message of an agent comes close. */
const TEXT_BASE_LENGTH = 8_192;
const TEXT_GROWTH_MAX = 8;

/**
 * Renders a message in the language of `templates`. Returns undefined if a code is unknown or a parameter is missing, at any depth.
 * Parameters are inserted as plain text and are never read as templates.
 *
 * Nested templates that repeat a parameter multiply its length. Such a text is cut, so the work is linear in the size of the message.
 */
export function render(templates: Templates, message: Message): string | undefined {
  let lengthLeft = TEXT_BASE_LENGTH + TEXT_GROWTH_MAX * JSON.stringify(message).length;
  let isComplete = true;
  const incomplete = () => {
    isComplete = false;
    return '';
  };
  function renderList(param: Param, separator: string): string {
    const texts: string[] = [];
    for (const item of [param].flat()) {
      if (lengthLeft < 0) return [...texts, '…'].join(separator);
      const text = typeof item === 'object' ? renderOne(item) : String(item);
      lengthLeft -= 1 + separator.length + (typeof item === 'object' ? 0 : text.length);
      texts.push(text);
    }
    return texts.join(separator);
  }
  function renderOne({ code, params }: Message): string {
    const template = Object.hasOwn(templates, code) ? templates[code] : undefined;
    if (template === undefined) return incomplete();
    lengthLeft -= template.length;
    const text = template.replaceAll(PLACEHOLDER, (_, name: string, one?: string, many?: string, separator = ', ') => {
      const param = Object.hasOwn(params, name) ? params[name] : undefined;
      if (param === undefined) return incomplete();
      if (one === undefined || many === undefined) return renderList(param, separator);
      return (Array.isArray(param) ? param.length : param) === 1 ? one : many;
    });
    // A template may end with a nested message, which can have a full stop of its own.
    return /\}[.。]$/.test(template) ? text.replace(/(?<=\p{L}|\d)([.。])\1$/u, '$1') : text;
  }
  const text = renderOne(message);
  return isComplete ? text : undefined;
}
