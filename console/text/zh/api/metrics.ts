import type { metrics as english } from '../../../../protocol/messages/metrics.ts';

export const metrics: Record<keyof typeof english, string> = {
  'metrics.host-not-found': '主机“{host}”不存在。',
  'metrics.file-damaged':
    '{host} 上的历史文件 metrics/{file} 已损坏。图表中相应位置会有空缺，新的数据点仍会记录。请检查磁盘。',
  'metrics.no-endpoint':
    '{name} 没有指标端点。它必须在容器网络上运行，且其应用必须声明端点：shoal app set {stack}/{app} --metrics PORT',
  'metrics.range-empty': '时间范围为空。开始时间必须在过去，且早于结束时间。',
  'metrics.range-not-kept': '该时间的指标已不再保留。请选择在 {since} 之后结束的范围。',
  'metrics.scrape-failed': '无法读取 {name} 在端口 {port}、路径 {path} 上的指标：{reason}',
  'metrics.step-not-kept': '该步长的指标仅保留自 {since} 起的部分。请选择更长的步长或更晚的范围。',
  'metrics.too-many-files':
    '{host} 已达到 {max} 个历史文件的上限。文件最多的团队会丢失部分应用或路由的历史。请删除不再使用的应用。',
  'metrics.write-failed': '{host} 无法写入指标历史，最多在内存中保留十小时的数据：{reason}',
};
