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

/**
 * Renders a message in the language of `templates`. Returns undefined if a code is unknown or a parameter is missing, at any depth.
 * Parameters are inserted as plain text and are never read as templates.
 */
export function render(templates: Templates, { code, params }: Message): string | undefined {
  const template = Object.hasOwn(templates, code) ? templates[code] : undefined;
  let isComplete = true;
  const text = template?.replaceAll(PLACEHOLDER, (_, name: string, one?: string, many?: string, separator = ', ') => {
    const param = Object.hasOwn(params, name) ? params[name] : undefined;
    if (param === undefined) {
      isComplete = false;
      return '';
    }
    if (one !== undefined && many !== undefined)
      return (Array.isArray(param) ? param.length : param) === 1 ? one : many;
    const items = [param].flat().map((item) => (typeof item === 'object' ? render(templates, item) : item));
    if (items.includes(undefined)) isComplete = false;
    return items.join(separator);
  });
  return isComplete ? text : undefined;
}
