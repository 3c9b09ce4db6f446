export const stackBackups = {
  'stack-backups.not-found': '堆栈“{stack}”没有这样的异地备份。列出备份：shoal backup ls {stack}',
  'stack-backups.too-large': '此备份中堆栈“{stack}”的定义超过 {max}。请用 shoal volume restore 逐个恢复其卷。',
  'stack-backups.lacks':
    '备份缺少以下数据：{names}。请选择其他备份，或使用 --allow-missing 在没有这些数据的情况下继续。',
  'stack-backups.left-out': '备份缺少以下数据，因此不会恢复：{names}。',
  'stack-backups.empty': '这些卷在备份中是空的：{names}。',
  'stack-backups.separate': '这些卷与其他卷不是在同一时刻复制的：{names}。',
  'stack-backups.other-owner': '制作此备份时，该堆栈属于另一个团队。',
  'stack-backups.only-for-forks': '--secret 仅与 --as 一起使用。原位恢复会保留所有密钥。',
  'stack-backups.not-for-forks': '--include-database 和 --skip-database 不能与 --as 一起使用。分叉有自己的数据库。',
  'stack-backups.was-copy': '堆栈“{stack}”曾是分叉或预览。请使用 --as 以新名称恢复。',
  'stack-backups.secrets-kept': '这些密钥在备份之后已更改，并保留当前值：{names}。',
  'stack-backups.manual-failover': '网格的成员少于三个，因此这些卷不再自动故障转移：{names}。',
  'stack-backups.git-left-out': '该堆栈曾从 git 仓库部署。请在恢复后重新连接。',
  'stack-backups.image-missing': '网格和备份都没有 {image} 的全部层。请重新推送镜像，或选择其他备份。',
  'stack-backups.event-restore': '已请求从异地备份恢复已移除的堆栈 {stack}',
  'stack-backups.event-image': '已从异地备份恢复 {repository} 的镜像',
};
