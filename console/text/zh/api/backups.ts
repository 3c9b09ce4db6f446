import type { backups as english } from '../../../../protocol/messages/backups.ts';

export const backups: Record<keyof typeof english, string> = {
  'backups.wrong-passphrase': '口令错误。未做任何更改。',
  'backups.damaged': '文件不完整、已损坏或不是 Shoal 备份。未做任何更改。请尝试其他副本。',
  'backups.unknown-format': '此版本的 Shoal 无法识别此备份的数据格式。未做任何更改。请使用创建它的版本恢复。',
  'backups.too-large': '此备份中的定义超过 {max}。请用 "shoal volume export" 逐个迁移其卷。',
  'backups.is-of-mesh':
    '此文件包含整个网格。请在全新主机上用 "shoal agent restore FILE" 恢复，或用 "shoal backup download --stack" 下载单个堆栈。',
  'backups.is-of-stack': '此文件只包含一个堆栈。请用 "shoal backup upload FILE STACK" 将其添加到运行中的网格。',
  'backups.duplicate':
    '文件中 {name} 出现了两次。关联的数据库会成为所上传堆栈的一部分，因此其名称不能与堆栈中的名称相同。请用 "shoal db dump" 迁移其数据。',
  'backups.image-denied': '文件使用了镜像 {image}，而你无权在此堆栈中使用它。请让网格管理员上传。',
  'backups.needs':
    '文件会以其他堆栈也可使用的名称添加镜像：{names}。如果信任其作者，请用 "shoal backup upload --accept-needs" 重新上传。',
  'backups.not-in-file': '上传的文件中没有它。',
  'backups.omitted-volumes': '上传不包含这些 NFS 卷或插件卷：{names}。请在恢复前创建它们。',
  'backups.omitted-networks': '上传不包含这些网络：{names}。请在恢复前创建它们。',
  'backups.omitted-commands': '上传不包含这些卷的备份命令：{names}。请在恢复后重新设置。',
  'backups.omitted-schedule': '上传不包含备份和演练的计划。请在恢复后重新设置。',
  'backups.waiting': '恢复后的网格正在等待原有主机。请让它们重新加入，或运行 "shoal agent restore resume" 停止等待。',
  'backups.not-restored': '此网格不是从备份恢复的。',
  'backups.unrelated-mesh':
    '令牌所属的网格不是从此主机所在网格的备份恢复的。此主机未更改。请从令牌所属的网格中移除 {name}。',
  'backups.rejoin-interrupted': '重新加入的过程被中断。请再次运行同一命令。',
  'backups.event-finished': '恢复已完成，调度已继续',
  'backups.event-rejoined': '{host} 已重新加入。已匹配容器：{matched}。不匹配但已保留：{unmatched}',
};
