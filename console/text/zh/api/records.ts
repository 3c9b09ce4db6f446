import type { records as english } from '../../../../protocol/messages/records.ts';

export const records: Record<keyof typeof english, string> = {
  'records.unreadable': '记录 {key} 无法读取：{cause}',
  'records.more-unreadable': '另有 {count} 条记录无法读取。下一条是 {key}',
  'records.outcome': '该记录会被保留。依赖它的工作会等待或被拒绝，不会因此删除任何内容。',
  'records.advice': '如果它由更新版本的 Shoal 写入，请升级此主机。否则请先查看，再决定是否删除。',
  'records.not-unreadable': '{host} 上没有键为 {key} 的无法读取的记录。要列出这些记录，请运行：shoal status',
  'records.confirm': '{consequence} 如果仍要删除该记录，请加上 force=true 再次请求。',
  'records.deleted': '已删除无法读取的记录 {key}',
  'records.loses-data':
    'Shoal 将不再知道此卷或数据库的数据在哪里。其应用可能在新的空卷上启动。旧的 Docker 卷可能被删除，请先复制其中的文件。如果它被保留，`shoal status` 会说明如何重新使用它。',
  'records.loses-backup': '此备份、日志归档或目标将不再列出，清理会删除只有它需要的文件。',
  'records.loses-image': '清理可能删除此镜像，使用它的应用将无法在其他主机上启动。',
  'records.loses-app': '此应用栈、应用或版本将不复存在，Shoal 可能移除其容器。之后请重新部署。其卷会保留。',
  'records.loses-secret': '此机密或密钥将不复存在，需要它的内容将无法启动或解密。',
  'records.loses-authority':
    'Shoal 会创建新的证书颁发机构，并替换旧机构签发的证书。信任旧机构的客户端必须重新导入 `shoal cert ca`。',
  'records.loses-token': '此令牌将不复存在，并仍会被拒绝。如有需要，请创建新令牌。',
  'records.loses-route': '此路由将不复存在。该应用的其他路由会恢复服务，包括此路由可能保护的路径。之后请重新添加它。',
  'records.loses-host': '此主机将不再是成员。其副本会被替换，它必须重新加入。',
  'records.loses-restriction': '此记录所撤销、限制或保留的内容将被允许，或可被他人使用。之后请重新设置。',
  'records.keeps-eviction': '该主机仍保持已从网格移除的状态。',
  'records.loses-setting': '此设置将恢复默认值，默认值可能允许更多操作。之后请重新设置。',
  'records.loses-other': 'Shoal 会当作该记录从未存在，等待它的工作会继续。',
};
