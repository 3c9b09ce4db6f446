import { idPrefix } from '../../protocol/ids.ts';
import type { Message } from '../../protocol/messages/template.ts';
import type { CommandLink } from '../format/command-link.ts';
import { type MessagePart, messageParts } from '../format/message-parts.ts';
import { linkTo } from '../store/link.ts';
import { detailText, t } from '../text/text.ts';

/** Names a link after its page, and after the control to use there: `shop/db › Import dump`. */
export const linkLabel = ({ label, name = '', control }: CommandLink): string =>
  control === undefined ? t(label, { name }) : `${name || t(label)} › ${t(control)}`;

function viewOf(part: MessagePart) {
  switch (part.type) {
    case 'text':
      return part.text;
    case 'code':
      return <code>{part.text}</code>;
    case 'output':
      return <code class="output">{part.text}</code>;
    case 'link':
      return (
        <a href={part.link.href} title={part.text}>
          {linkLabel(part.link)}
        </a>
      );
    case 'id':
      if (!part.id.startsWith(idPrefix.operation)) return <span title={part.id}>{part.text}</span>;
      return <a href={linkTo(['operations', part.id])}>{part.text}</a>;
  }
}

interface MessageTextProps {
  readonly of: { readonly detail?: string; readonly codedDetail?: Message | undefined } | undefined;
}

/** Shows a message of the API. Output is set as code, a command becomes a link to its screen, and an ID a link or a tooltip. */
export function MessageText({ of }: MessageTextProps) {
  const text = detailText(of);
  return text === '' ? null : <span class="message">{messageParts(text, of?.codedDetail).map(viewOf)}</span>;
}
