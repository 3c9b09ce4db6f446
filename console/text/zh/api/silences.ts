import type { silences as english } from '../../../../protocol/messages/silences.ts';

export const silences: Record<keyof typeof english, string> = {
  'silences.created': '已将告警静默 {duration}：{reason}',
  'silences.deleted': '已移除静默 {id}',
  'silences.not-found': '未找到静默 {id}。它可能已经结束，可用 shoal notify silence ls 列出其他静默',
  'silences.too-many': '已有 {max} 条静默，请先移除一条',
  'silences.unknown-kind': '没有类型为 {kind} 的告警，请使用以下之一：{kinds}',
  'silences.stack-required': '静默某个应用时，还需要指定该应用所在的堆栈',
  'silences.team-required': '你属于多个团队（{teams}），请选择要静默哪个团队的告警',
};
