import type { operationKinds as english } from '../../../../protocol/messages/operation-kinds.ts';

export const operationKinds: Record<keyof typeof english, string> = {
  'operation-kinds.database-import': '导入数据库 {database}',
  'operation-kinds.database-upgrade': '将数据库 {database} 升级到 {image}',
  'operation-kinds.database-remove': '删除数据库 {database}',
};
