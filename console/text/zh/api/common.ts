import type { common as english } from '../../../../protocol/messages/common.ts';

export const common: Record<keyof typeof english, string> = {
  'common.verbatim': '{text}',
  'common.lines': '{lines*\n}',
  'common.sentences': '{sentences*}',
  'common.labelled': '{label}：{text}',
  'common.unexpected-error': '代理遇到意外错误，详情见其日志。',
  'common.join-token-format':
    '此主机无法加入，因为此版本的 Shoal 无法识别该令牌的数据格式。未做任何更改。请安装该网格运行的版本。',
  'common.join-token-prefix': '加入令牌必须以“{prefix}”开头。',
  'common.join-token-characters': '加入令牌包含无效字符。请将其作为一行重新复制。',
  'common.join-token-incomplete': '加入令牌不完整。请重新复制整个令牌。',
  'common.join-token-corrupt': '加入令牌已损坏。请重新复制整个令牌。',
  'common.schedule-fields':
    '计划“{expression}”必须包含五个字段：分、时、日、月、星期。例如，“0 3 * * *”表示每天 03:00。',
  'common.schedule-invalid': '计划“{expression}”无效：{reason}。例如，“0 3 * * *”表示每天 03:00。',
  'common.schedule-never': '计划“{expression}”永远不会触发。请检查其中的日和月。',
  'common.time-zone-unknown': '时区“{timeZone}”未知。请使用 IANA 名称，例如 Asia/Shanghai 或 UTC。',
};
