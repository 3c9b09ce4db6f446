export const drills = {
  'drills.interrupted': '演练已停止，因为网格正在恢复，或该堆栈已无法演练。',
  'drills.too-often': '定时演练必须至少间隔一小时，因为每次都会下载堆栈的全部数据。',
  'drills.partial': '备份不完整，缺少：{names}。查看原因：shoal backup show {backup}',
  'drills.not-backed-up':
    '演练无法恢复这些 NFS 卷、插件卷或主机路径：{names}。要改用空卷，请运行 shoal backup drill --allow-missing。',
  'drills.no-data': '备份中没有此堆栈或其某个数据库的数据，演练无法证明任何事。请检查：shoal backup show {backup}',
  'drills.unchecked': '这些应用没有通过任何健康检查，因此演练对它们几乎没有证明作用：{names}。',
  'drills.too-slow': '演练未在 {hours} 小时内结束。请尝试用 shoal restore --as 恢复。',
  'drills.failed': '堆栈 {stack} 的上一次演练失败：{reason}',
  'drills.missed': '堆栈 {stack} 应在 {at} 进行的演练未按时开始。请检查：shoal backup drill {stack} --history',
  'drills.leftover':
    '堆栈 {stack} 的演练、表恢复或更新未能移除其副本。Shoal 会继续尝试。请检查所有主机是否健康：shoal host ls',
  'drills.event-started': '已请求堆栈 {stack} 的演练',
  'drills.no-backup': '堆栈“{stack}”没有这样的备份。创建备份：shoal backup create {stack}',
  'drills.waiting': '等待其他演练和试运行结束',
  'drills.empty': '备份中没有它们的数据，因此以空数据启动：{names}。',
};
