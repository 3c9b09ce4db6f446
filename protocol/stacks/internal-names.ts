import type { Message, Param } from '../messages/template.ts';

// Two things have names that users never chose: the job behind a release command, such as `web-release-command`, and the temporary
// stack of a drill, a table restore or an update, such as `shop-drill-1a2b3c4d`.

export const RELEASE_COMMAND_SUFFIX = '-release-command';

/** Checks whether a stack, which may be gone, has the name of a temporary stack. */
export const isCopyName = (name: string): boolean => /-(drill|table|trial)-[0-9a-f]{8}$/.test(name);

/** Checks whether a text may have one of these names. */
export const hasInternalName = (text: string): boolean =>
  /-release-command\b|-(drill|table|trial)-[0-9a-f]{8}/.test(text);

const COPY = /(?<![a-z0-9-])[a-z0-9-]{1,48}-(?:drill|table|trial)-[0-9a-f]{8}(\/|--?|\b)/g;
/** Also matches the rest of the name of a replica or a container. */
const JOB = /(?<!--skip)-release-command\b(?:[/-][a-z0-9]+){0,3}/g;

/** Returns the name of the temporary stack that a text has, for example in the name of its network. */
export const copyNameIn = (text: string): string | undefined =>
  /[a-z0-9][a-z0-9-]{0,47}-(?:drill|table|trial)-[0-9a-f]{8}\b/.exec(text)?.[0];

/**
 * Rewrites these names in a text. `shop-drill-1a2b3c4d/web` becomes `web`, and never `shop/web`, because a command in that text would
 * then act on the live stack.
 */
export const withoutInternalNames = (text: string): string =>
  text.replace(COPY, (_name, separator) => (separator ? '' : '(temporary copy)')).replace(JOB, ' (release command)');

/** Rewrites these names in the parameters of a message. */
export function withoutInternals(message: Message): Message {
  // The user must rename an app that has this name.
  if (message.code === 'release-commands.name-taken') return message;
  const rewrite = (item: string | number | Message) => {
    if (typeof item === 'object') return withoutInternals(item);
    return typeof item === 'string' ? withoutInternalNames(item) : item;
  };
  const ofParam = (param: Param) =>
    typeof param !== 'object' || 'code' in param ? rewrite(param) : param.map(rewrite);
  const params = Object.entries(message.params).map(([name, param]) => [name, ofParam(param)]);
  return { code: message.code, params: Object.fromEntries(params) };
}
