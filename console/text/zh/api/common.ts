import type { common as english } from '../../../../protocol/messages/common.ts';

export const common: Record<keyof typeof english, string> = {
  'common.verbatim': '{text}',
  'common.lines': '{lines*\n}',
  'common.sentences': '{sentences*}',
  'common.labelled': '{label}：{text}',
  'common.unexpected-error': '代理遇到意外错误，详情见其日志。',
};
