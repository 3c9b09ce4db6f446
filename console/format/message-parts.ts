import { isMessage, type Message } from '../../protocol/messages/template.ts';
import { type CommandLink, commandLink } from './command-link.ts';

/** A piece of a message. `code` is a command or an error of another program, and `output` is what a container wrote. */
export type MessagePart =
  | { readonly type: 'text' | 'code' | 'output'; readonly text: string }
  /** `text` is the word before the ID, such as "operation". */
  | { readonly type: 'id'; readonly text: string; readonly id: string }
  | { readonly type: 'link'; readonly text: string; readonly link: CommandLink };

/** Without quotes, a command ends at punctuation or at a word that continues the sentence. */
const ARGUMENT = /(?: (?!(?:and|or|then|to|on|with|instead|does|if|directly)\b(?!-))[\w/=@.:-]*[\w/=-])/.source;
const COMMAND = `[\`"'“](?<quoted>shoal [^\`"'”\\n]+)[\`"'”]|(?<![\\w/-])(?<bare>shoal${ARGUMENT}+)`;
const ID = /(?<![A-Za-z])(?<noun>[A-Za-z]+|\p{sc=Han}{1,2}) (?<id>[a-z]{2,3}_[\dA-Z]{26})\b/u.source;
const TOKEN = new RegExp(`${COMMAND}|${ID}`, 'gu');
/** The words that announce a command at the end of a sentence. They do not fit a link. */
const LEAD_IN = /(,? with:?|, run:?|, use:?) $/;
/** A long text is cut in different places in a message and in its parameter, so only its start is searched. */
const START_LENGTH = 40;

/** A command is run, but a link is used. */
const beforeLink = (text: string): string =>
  text
    .replace(/\brun(?=:? $)/, 'use')
    .replace(/\bRun(?=:? $)/, 'Use')
    .replace(/运行(?=[： ]?$)/, '使用');

/** A link without a control or an action is only the name of a page. */
const isPage = ({ control, label }: CommandLink): boolean => !control && !/^(link|operation)\./.test(label);

const beforePage = (text: string): string =>
  text
    .replace(/\brun:? $/, 'go to ')
    .replace(/\bRun:? $/, 'Go to ')
    .replace(/运行[： ]?$/, '前往');

function proseParts(text: string): MessagePart[] {
  const parts: MessagePart[] = [];
  let end = 0;
  for (const { 0: match, index, groups: { quoted, bare, noun = '', id = '' } = {} } of text.matchAll(TOKEN)) {
    const start = text.slice(end, index);
    end = index + match.length;
    // Chinese has spaces around an ID, but none between its own words.
    if (id !== '' && /^\p{sc=Han}+ \p{sc=Han}/u.test(noun + text.slice(end))) end += 1;
    const command = quoted ?? bare;
    const link = command && commandLink(command);
    const before = link && isPage(link) ? beforePage(start) : start;
    const isLast = /^(\.|\n|$)/.test(text.slice(end));
    parts.push({ type: 'text', text: link ? beforeLink(isLast ? before.replace(LEAD_IN, ': ') : before) : before });
    if (command === undefined) parts.push({ type: 'id', text: noun, id });
    else parts.push(link ? { type: 'link', text: command, link } : { type: 'code', text: command });
  }
  return [...parts, { type: 'text', text: text.slice(end) }];
}

/** Lists the texts in a message that Shoal did not write. */
function foreignParts({ code, params }: Message): MessagePart[] {
  return Object.entries(params).flatMap(([name, param]) =>
    [param].flat().flatMap((item): MessagePart[] => {
      if (typeof item === 'object') return foreignParts(item);
      const text = String(item);
      if (name === 'output' || text.includes('\n')) return [{ type: 'output', text }];
      const isNeed = code.startsWith('needs.') && name === 'need';
      return code === 'common.verbatim' || isNeed ? [{ type: 'code', text }] : [];
    }),
  );
}

/** Splits the text of an API message, in any language, into the parts that the console shows differently. */
export function messageParts(text: string, coded: Message | undefined): readonly MessagePart[] {
  const parts: MessagePart[] = [];
  let rest = text;
  for (const foreign of isMessage(coded) ? foreignParts(coded) : []) {
    const start = foreign.text.slice(0, START_LENGTH);
    // Output follows a colon. Without that rule, a short one would be found in the sentence before it.
    const colon = Math.max(...[': ', '：'].map((mark) => indexAfter(rest, mark, start)));
    const at = colon >= 0 ? colon : rest.indexOf(start);
    if (at < 0 || start === '') continue;
    const end = rest.startsWith(foreign.text, at) ? at + foreign.text.length : rest.length;
    parts.push(...proseParts(rest.slice(0, at)), { ...foreign, text: rest.slice(at, end) });
    rest = rest.slice(end).replace(/^\n/, foreign.type === 'output' ? '' : '\n');
  }
  return [...parts, ...proseParts(rest)].filter((part) => part.text !== '');
}

function indexAfter(text: string, mark: string, start: string): number {
  const index = text.indexOf(mark + start);
  return index < 0 ? index : index + mark.length;
}
