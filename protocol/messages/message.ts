import { english, type MessageCode } from './english.ts';
import { isMessage, MESSAGE_JSON_MAX, type Message, type Param, render } from './template.ts';

export type { Message } from './template.ts';

type NameOf<P> = P extends `${infer Name}|${string}` ? Name : P extends `${infer Name}*${string}` ? Name : P;
type NamesIn<T> = T extends `${string}{${infer P}}${infer Rest}` ? NameOf<P> | NamesIn<Rest> : never;
type Args<Name extends string> = [Name] extends [never] ? [] : [params: { readonly [N in Name]: Param }];

/** Creates a message. The compiler checks the parameters against the placeholders of the English template. */
export function msg<C extends MessageCode>(code: C, ...args: Args<NamesIn<(typeof english)[C]>>): Message;
export function msg(code: MessageCode, params: Message['params'] = {}): Message {
  return { code, params };
}

const VERBATIM = 'common.verbatim';

/** Wraps third-party text that is never translated, such as an error from Docker or the output of a container. */
export const verbatim = (text: string): Message => msg(VERBATIM, { text });

/** Returns the English text of a message. */
export function formatMessage(message: Message): string {
  return render(english, message) ?? message.code;
}

/** How a message appears in JSON: its English text, and its coded form for clients that translate. */
export interface Detail {
  readonly detail: string;
  readonly codedDetail?: Message;
}

/**
 * Returns the JSON fields of a message, to spread into a record or a response. `detail` is cut to `maxLength` characters.
 * `codedDetail` always passes its schema: long parameters are cut, and it is left out if it is still too large or is only verbatim text.
 */
export function toDetail(message: Message, maxLength = Number.POSITIVE_INFINITY): Detail {
  const detail = formatMessage(message).slice(0, maxLength);
  const codedDetail = withinLimits(message, maxLength);
  return codedDetail === undefined ? { detail } : { detail, codedDetail };
}

/** Reads a message back from its JSON fields. Falls back to the English text if the coded form is unknown to this version, or gives a very long text. */
export function fromDetail({ detail, codedDetail }: { detail: string; codedDetail?: Message | undefined }): Message {
  if (!isMessage(codedDetail)) return verbatim(detail);
  const text = render(english, codedDetail);
  return text !== undefined && text.length <= MESSAGE_JSON_MAX ? codedDetail : verbatim(detail);
}

/** Reads the message of a record whose `detail` is optional. */
export const optionalMessage = ({ detail, codedDetail }: Partial<Detail> = {}): Message | undefined =>
  detail === undefined ? undefined : fromDetail({ detail, codedDetail });

/** Copies `detail` and `codedDetail`, and no other field, from one record into another. */
export const copyDetail = ({ detail, codedDetail }: Detail): Detail =>
  codedDetail === undefined ? { detail } : { detail, codedDetail };

/** Parses a message that was sent as JSON in a protobuf field. Returns undefined if the text is not a valid message. */
export function parseMessage(json: string | null | undefined): Message | undefined {
  if (!json || json.length > MESSAGE_JSON_MAX) return undefined;
  try {
    const value: unknown = JSON.parse(json);
    return isMessage(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Parameters are not cut below this length, so that names, ids and digests stay whole. */
const PARAM_LENGTH_MIN = 128;

/** Cuts long parameters until the JSON form is at most twice as long as the English text may be. */
function withinLimits(message: Message, maxLength: number): Message | undefined {
  if (message.code === VERBATIM) return undefined;
  const jsonMax = Math.min(2 * maxLength, MESSAGE_JSON_MAX);
  for (let length = jsonMax / 2; length >= PARAM_LENGTH_MIN; length = Math.floor(length / 2)) {
    const clipped = clip(message, length);
    if (JSON.stringify(clipped).length <= jsonMax) return isMessage(clipped) ? clipped : undefined;
  }
  return undefined;
}

function clip({ code, params }: Message, length: number): Message {
  const clipItem = (item: string | number | Message): string | number | Message => {
    if (typeof item === 'object') return clip(item, length);
    return typeof item === 'string' && item.length > length ? `${item.slice(0, length)}…` : item;
  };
  const entries = Object.entries(params).map(([name, param]) => [
    name,
    isList(param) ? param.map(clipItem) : clipItem(param),
  ]);
  return { code, params: Object.fromEntries(entries) };
}

const isList = (param: Param): param is Extract<Param, readonly unknown[]> => Array.isArray(param);
