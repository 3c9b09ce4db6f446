export const tables = {
  'tables.bad-name': '表名必须是 TABLE 或 SCHEMA.TABLE。含点号或引号的部分请像 SQL 那样加双引号。',
  'tables.no-database':
    '堆栈 {stack} 没有 PostgreSQL 数据库，其他引擎无法恢复单个表。获取副本：shoal restore {stack} --as NAME',
  'tables.which-database': '请用 shoal restore --only 选择其中一个 PostgreSQL 数据库：{names}。',
  'tables.bad-answer': '数据库没有按预期应答。请用 shoal db shell 检查后重试。',
  'tables.not-ordinary': '{table} 不是普通表，或有其他表继承它。请用 shoal restore --as 获取数据库的副本。',
  'tables.not-found': '表 {table} 在该时间不存在，因此未做任何更改。请选择其他时间，或检查其模式和名称的大小写。',
  'tables.partition': '{table} 是一个分区，因此未做任何更改。请重新创建空分区后再次恢复，或恢复其父表。',
  'tables.exists':
    '数据库 {database} 中已有表 {table}。要替换其中的行，请重新查看计划并确认（API 中为 replaceTable）。',
  'tables.all-or-nothing':
    '如果是 SQL 错误，则未做任何更改：请排除原因后重试。如果是中断，请检查该表：它要么已完全恢复，要么保持不变。',
  'tables.restored': '已将 {count} 行恢复到 {database} 的 {table}',
  'tables.kept': '被替换的行保存在表 shoal_replaced.{kept} 中。不再需要时请删除它。',
  'tables.lost': '这些对象当时依赖该表，现在已不存在，请按需重新创建：{names}。',
  'tables.added': '这些列当时不存在，现在为默认值：{names}。',
  'tables.event': '已请求恢复堆栈 {stack} 的表 {table}',
};
