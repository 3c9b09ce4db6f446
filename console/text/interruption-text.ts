import { INTERRUPTIONS as en, isInterrupting } from '../../protocol/foundation/interruptions.ts';
import { language } from './text.ts';

const zh: typeof en = {
  reboot: '这将重启其余主机。无法迁移的应用在此期间会停机。',
  'database-upgrade': '复制数据期间，客户端无法连接数据库。',
  'database-convert': '数据库将重启。',
  'database-adopt': '数据库将重启。',
  'database-rotate': '当前密码将失效，关联的应用将重启。',
};

/** Names the downtime that an operation of this kind causes, if it causes any. */
export const interruptionText = (kind: string): string | undefined =>
  isInterrupting(kind) ? { en, zh }[language.value][kind] : undefined;
