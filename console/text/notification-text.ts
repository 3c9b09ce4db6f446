import { language } from './text.ts';

const en = {
  add: 'Add channel',
  none: 'No notification channels',
  purpose:
    'Get a message when a host is lost, an app is down, a deploy, build, job, snapshot or backup fails, or a certificate is about to expire.',
  url: 'Webhook URL',
  urlHint: 'Stored encrypted and never shown again.',
  nameHint: 'A channel with the same name is replaced.',
  format: 'Format',
  test: 'Send test',
  testDescription: 'Sends a test message. This dialog closes when the receiver accepts it.',
  deleteDescription: 'Shoal stops sending notifications to this channel.',
};

const zh: typeof en = {
  add: '添加渠道',
  none: '没有通知渠道',
  purpose: '在主机失联、应用不可用、部署、构建、任务、快照或备份失败，或证书即将过期时收到消息。',
  url: 'Webhook 地址',
  urlHint: '加密存储，之后不再显示。',
  nameHint: '同名渠道会被替换。',
  format: '格式',
  test: '发送测试',
  testDescription: '发送一条测试消息。接收端接受后，此对话框会关闭。',
  deleteDescription: 'Shoal 将不再向此渠道发送通知。',
};

/** Works like `t`, for the Notifications tab, which is not part of the first load. */
export const notificationText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
