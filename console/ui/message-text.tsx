import { idPrefix } from '../../protocol/ids.ts';
import type { Message } from '../../protocol/messages/template.ts';
import { type MessagePart, messageParts } from '../format/message-parts.ts';
import { linkTo } from '../store/link.ts';
import { detailText } from '../text/text.ts';

function viewOf(part: MessagePart) {
  switch (part.type) {
    case 'text':
      return part.text;
    case 'code':
      return <code>{part.text}</code>;
    case 'output':
      return <code class="output">{part.text}</code>;
    case 'id':
      if (!part.id.startsWith(idPrefix.operation)) return <span title={part.id}>{part.text}</span>;
      return <a href={linkTo(['operations', part.id])}>{part.text}</a>;
  }
}

interface MessageTextProps {
  readonly of: { readonly detail?: string; readonly codedDetail?: Message | undefined } | undefined;
}

/** Shows a message of the API. Output and commands are set as code, and an ID becomes a link or a tooltip. */
export function MessageText({ of }: MessageTextProps) {
  const text = detailText(of);
  return text === '' ? null : <span class="message">{messageParts(text, of?.codedDetail).map(viewOf)}</span>;
}
