import type { offsite as english } from '../../../../protocol/messages/offsite.ts';

export const offsite: Record<keyof typeof english, string> = {
  'offsite.no-target': '备份目标“{name}”不存在。请用 "shoal backup target ls" 查看。',
  'offsite.other-format': '无法使用 {address} 中的备份。{reason} 新的备份请使用其他路径。',
  'offsite.address-fixed': '备份目标“{name}”已有其他地址，且地址不能更改。请用其他名称添加目标。',
  'offsite.same-repository': '备份目标“{name}”已在使用此仓库。',
  'offsite.target-in-use': '计划正在使用备份目标“{name}”。请先为其指定其他目标或移除计划。',
  'offsite.store-passphrase': '请提供口令，并确认已将其保存在网格之外。没有它，任何备份都无法恢复。',
  'offsite.short-passphrase': '新仓库的口令至少需要 {min} 个字符。',
  'offsite.probe-differs': '{address} 返回的数据与写入的不同。请检查服务器。',
  'offsite.cannot-delete': '这些密钥无法删除旧备份。请授予该权限，或将目标设为仅追加。{reason}',
  'offsite.repository-replaced':
    '备份目标“{name}”的仓库与添加时不同。如果这是有意的，请运行 "shoal backup target set {name}"。',
  'offsite.no-host': '主机“{host}”不是成员。请从计划中移除它的主机路径。',
  'offsite.no-backup': '备份 {id} 不存在。请用 "shoal backup ls" 查看。',
  'offsite.busy': '操作 {id} 正在运行。请用 "shoal op watch {id}" 等待它结束。',
  'offsite.reserved-name': '名称 "mesh" 表示网格内的备份。请选择其他名称。',
  'offsite.restore-running': '恢复期间不会删除任何内容。请用 "shoal op ls" 找到它，并在结束后重试。',
  'offsite.no-majority': '只有在多数主机可达时才会删除旧备份。请用 "shoal host ls" 检查。',
  'offsite.append-only': '备份目标“{name}”是仅追加的，因此 Shoal 不会删除其中的任何内容。',
  'offsite.prune-damaged':
    '备份目标“{name}”已损坏，因此不会删除任何内容。请先修复，再运行 "shoal backup target check {name}"。',
  'offsite.host-lost': '{host} 没有响应。请用 "shoal doctor" 检查，然后运行 "shoal backup create"。',
  'offsite.too-slow': '备份未能在 24 小时内完成。请检查到目标的带宽。',
  'offsite.blobs-missing': '没有主机能提供已部署镜像的 {count} 个 blob。请用 "shoal image verify" 检查。',
  'offsite.ask-admin': '备份的这一部分失败。网格管理员可以查看原因。',
  'offsite.partial': '备份 {id} 不完整：{count} 项失败，例如 {names}。{reason}',
  'offsite.prune-failed': '无法删除 {target} 中的旧备份。{reason}',
  'offsite.unreachable': '备份目标 {target} 不可用。{reason}',
  'offsite.check-failed': '无法检查备份目标 {target}。{reason}',
  'offsite.event-requested': '已请求：{operation}',
};
