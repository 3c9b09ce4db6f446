import type { restic as english } from '../../../../protocol/messages/restic.ts';

export const restic: Record<keyof typeof english, string> = {
  'restic.bad-address':
    '地址的格式必须是 s3:https://HOST/BUCKET/PREFIX、sftp:USER@HOST:/PATH 或 sftp://USER@HOST:PORT//PATH。',
  'restic.s3-fields': 'S3 目标需要访问密钥 ID 和私有访问密钥，且不接受 SSH 密钥或主机密钥。',
  'restic.sftp-fields': 'SFTP 目标需要 SSH 私钥和服务器的主机密钥，且不接受访问密钥、区域或 CA 证书。',
  'restic.program-missing': '此主机未安装 {program}。请重新运行安装程序，或安装 restic 和 openssh-client 软件包。',
  'restic.wrong-passphrase': '该口令无法打开 {address} 上的仓库。请使用创建它时的口令，或选择其他路径。',
  'restic.host-key': '{address} 的主机密钥与固定的密钥不符。固定新密钥之前，请向其管理员确认密钥是否已更换。',
  'restic.no-host-key': '{address} 没有发送 SSH 主机密钥。请检查主机名、端口和防火墙。',
  'restic.certificate': '{address} 的证书不受信任（{reason}）。请提供其 CA 的证书。',
  'restic.denied': '{address} 拒绝了请求（{reason}）。请检查密钥及其权限。',
  'restic.locked': '另一个 restic 已锁定 {address}。请稍后重试。已宕机主机的锁会在 30 分钟后过期。',
  'restic.full': '{address} 无法存储更多数据（{reason}）。请增加空间或提高配额。',
  'restic.down': '无法连接 {address}（{reason}）。请检查服务器和网络。',
  'restic.no-repository': '{address} 上没有 restic 仓库。请检查地址。',
  'restic.no-snapshot': '{address} 上已没有 restic 快照 {snapshot}。请选择其他备份。',
  'restic.damaged':
    '{address} 上的仓库已损坏（{reason}）。请添加使用其他路径的目标并备份到该目标，然后参阅备份指南中的 "Repair a repository"。',
  'restic.bad-manifest': 'restic 快照 {snapshot} 不包含有效的清单。请选择其他备份。',
  'restic.timeout': 'restic 未能在 {minutes} 分钟内完成对 {address} 的操作。请检查服务器和网络。',
  'restic.killed': 'restic 被终止，可能是达到了 2 GiB 的内存限制。请减少保留的备份，或启用新的仓库。',
  'restic.reason-in-log': '详情见代理的日志',
  'restic.failed': 'restic 访问 {address} 失败：{reason}',
};
