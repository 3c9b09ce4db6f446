import type { backups as english } from '../../../../protocol/messages/backups.ts';

export const backups: Record<keyof typeof english, string> = {
  'backups.wrong-passphrase': '口令错误。未做任何更改。',
  'backups.damaged': '文件不完整、已损坏或不是 Shoal 备份。未做任何更改。请尝试其他副本。',
  'backups.older-format': '此备份由 Shoal 0.3.0 或更早版本创建，此版本无法读取。未做任何更改。请使用创建它的版本恢复。',
  'backups.newer-format': '此备份由更新版本的 Shoal 创建。请安装该版本后再恢复。',
  'backups.waiting': '恢复后的网格正在等待原有主机。请让它们重新加入，或运行 "shoal backup restore resume" 停止等待。',
  'backups.not-restored': '此网格不是从备份恢复的。',
  'backups.unrelated-mesh':
    '令牌所属的网格不是从此主机所在网格的备份恢复的。此主机未更改。请从令牌所属的网格中移除 {name}。',
  'backups.rejoin-interrupted': '重新加入的过程被中断。请再次运行同一命令。',
  'backups.event-finished': '恢复已完成，调度已继续',
  'backups.event-adopted': '{host} 已重新加入。已接管容器：{adopted}。不匹配但已保留：{unmatched}',
};
