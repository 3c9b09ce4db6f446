import type { events as english } from '../../../../protocol/messages/events.ts';

export const events: Record<keyof typeof english, string> = {
  'events.dropped': '因超出速率限制，一分钟内丢弃了 {count} 个事件',
  'events.delayed': '{event}（发生于 {at}，延迟上报）',
  'events.lost': '此工作主机失联期间丢失了 {count} 个事件',
};
