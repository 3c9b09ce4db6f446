import { fromDetail, toDetail } from '../../../../protocol/messages/message.ts';
import { isMessage, type Message } from '../../../../protocol/messages/template.ts';
import { isGuestField, isGuestParam } from './guest-fields.ts';

/** Replaces a value that the actor may not see. */
export const HIDDEN = '(hidden)';

/** The fields with the English text of a message, and those with its coded form. */
export const messageFields = [
  ['detail', 'codedDetail'],
  ['message', 'codedMessage'],
  ['why', 'codedWhy'],
  ['stopFirst', 'codedStopFirst'],
] as const;

type Fields = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

const mapValues = (object: object, change: (key: string, value: unknown) => unknown) =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key, change(key, value)]));

interface Reader {
  /** Says whether the configuration of a stack may be shown. */
  readonly mayRead: (stack: string) => boolean;
  /** A mesh guest also gets the messages of hosts and of the mesh, which can quote those of any stack. */
  readonly isMeshGuest: boolean;
}

/** Finds the parts of a response that belong to a stack, and gives the guest's view of those whose configuration may not be shown. */
export function hideConfig(body: unknown, reader: Reader): unknown {
  if (Array.isArray(body)) return body.map((item) => hideConfig(item, reader));
  if (!isObject(body)) return body;
  const isStack = 'status' in body && 'apps' in body && !('stack' in body);
  const stack = isStack ? body.name : body.stack;
  if (typeof stack === 'string') return reader.mayRead(stack) ? body : guestView(body);
  // A label or a parameter can be called `stack` too.
  const isLeaf = (key: string) => key === 'labels' || key === 'params';
  const shown = mapValues(body, (key, value) => (isLeaf(key) ? value : hideConfig(value, reader)));
  return reader.isMeshGuest ? { ...shown, ...messagesOf(body) } : shown;
}

/**
 * Returns what a guest sees of something in a stack: the texts that `guest-fields.ts` lists, and all numbers, flags and keys.
 * The shape stays the same, so clients need no second type.
 */
export function guestView(value: unknown, path: readonly string[] = ['$']): unknown {
  if (Array.isArray(value)) return value.map((item) => guestView(item, path));
  if (!isObject(value)) return value;
  if (path.at(-1) === 'changes') return changeView(value);
  const shown = mapValues(value, (key, part) => {
    const at = key === 'items' ? ['$'] : [...path, key];
    return key === 'items' || isGuestField(at) ? guestView(part, at) : hideTexts(part);
  });
  return { ...shown, ...messagesOf(value) };
}

function hideTexts(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(hideTexts);
  if (isObject(value)) return mapValues(value, (_key, part) => hideTexts(part));
  return typeof value === 'string' ? HIDDEN : value;
}

/** The fields that can quote a value, in plans, problems, builds and logs. Names and ids stay intact, because clients send them back. */
const quotingFields = new Set(
  'args detail from generatedCompose generatedDockerfile message params text to'.split(' '),
);

/** Applies a mask to the free texts of a response. */
export function maskTexts(value: unknown, mask: (text: string) => string, isQuoting = false): unknown {
  if (Array.isArray(value)) return value.map((item) => maskTexts(item, mask, isQuoting));
  if (!isObject(value)) return isQuoting && typeof value === 'string' ? mask(value) : value;
  // A parameter can be a message, whose code must stay intact.
  const isInText = isQuoting && !('params' in value);
  return mapValues(value, (key, part) => maskTexts(part, mask, isInText || quotingFields.has(key)));
}

/** Shows a `VersionChange` like the field of the spec that it points to. */
function changeView({ path, ...sides }: Fields): Fields {
  const pointer = String(path);
  const field = pointer.replace(/^\/(sidecars|initContainers)\/[^/]+/, '').split('/');
  const at = ['$', 'spec', ...field.slice(1)];
  const isShown = at.every((_, index) => index === 0 || isGuestField(at.slice(0, index + 1)));
  return {
    path: field[1] === 'files' ? pointer.replace(/[^/]+$/, HIDDEN) : pointer,
    ...mapValues(sides, (_side, value) => (isShown ? guestView(value, at) : hideTexts(value))),
  };
}

/** Writes the messages of an object again, from their code and the listed parameters. One without a known code is hidden. */
function messagesOf(object: Fields): Fields {
  const entries = messageFields.flatMap(([textField, codedField]) => {
    const detail = object[textField];
    const coded = object[codedField];
    if (typeof detail !== 'string') return [];
    const shown = toDetail(
      mapFreeText(fromDetail({ detail, codedDetail: isMessage(coded) ? coded : undefined }), () => HIDDEN),
    );
    return [
      [textField, shown.detail],
      [codedField, shown.codedDetail],
    ];
  });
  return Object.fromEntries(entries);
}

/** Changes the parameters of a message that can quote a user or a program. Names, ids and numbers stay. */
export function mapFreeText({ code, params }: Message, change: (text: string, name: string) => string): Message {
  const shown = Object.entries(params).map(([name, param]) => {
    const view = (item: string | number | Message) => {
      if (typeof item === 'object') return mapFreeText(item, change);
      return typeof item === 'number' || isGuestParam(code, name) ? item : change(item, name);
    };
    return [name, typeof param !== 'object' || 'code' in param ? view(param) : param.map(view)];
  });
  return { code, params: Object.fromEntries(shown) };
}
