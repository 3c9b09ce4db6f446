import type { common as english } from '../../../../protocol/messages/common.ts';

export const common: Record<keyof typeof english, string> = {
  'common.verbatim': '{text}',
  'common.lines': '{lines*\n}',
  'common.sentences': '{sentences*}',
  'common.labelled': '{label}：{text}',
  'common.unexpected-error': '代理遇到意外错误，详情见其日志。',
  'common.join-token-prefix': '加入令牌必须以“{prefix}”开头。',
  'common.join-token-characters': '加入令牌包含无效字符。请将其作为一行重新复制。',
  'common.join-token-incomplete': '加入令牌不完整。请重新复制整个令牌。',
  'common.join-token-corrupt': '加入令牌已损坏。请重新复制整个令牌。',
};
