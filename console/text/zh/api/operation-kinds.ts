import type { operationKinds as english } from '../../../../protocol/messages/operation-kinds.ts';

export const operationKinds: Record<keyof typeof english, string> = {
  'operation-kinds.collect': '在 {count} 台主机上回收镜像垃圾',
  'operation-kinds.database-import': '导入数据库 {database}',
  'operation-kinds.database-upgrade': '将数据库 {database} 升级到 {image}',
  'operation-kinds.database-remove': '删除数据库 {database}',
  'operation-kinds.preheat': '在 {count} 台主机上预热 {image}',
  'operation-kinds.verify': '在 {count} 台主机上校验 blob',
  'operation-kinds.push': '将提交 {commit} 推送到堆栈 {stack}',
  'operation-kinds.key-rotation': '轮换网格密钥',
  'operation-kinds.mesh-upgrade': '将网格升级到 {release}',
  'operation-kinds.reboot': '滚动重启',
  'operation-kinds.stack-deploy': '部署堆栈 {stack}',
  'operation-kinds.stack-fork': '创建分叉 {stack}',
  'operation-kinds.stack-remove': '移除堆栈 {stack}',
  'operation-kinds.stack-rollback': '回滚堆栈 {stack}',
  'operation-kinds.volume-create': '创建卷 {volume}',
  'operation-kinds.volume-failover': '卷 {volume} 的故障转移',
  'operation-kinds.volume-move': '将卷 {volume} 从 {from} 迁移到 {to}',
  'operation-kinds.volume-reset': '重置卷 {volume}',
  'operation-kinds.volume-restore': '恢复卷 {volume}',
  'operation-kinds.volume-snapshot': '为卷 {volume} 创建快照',
};
