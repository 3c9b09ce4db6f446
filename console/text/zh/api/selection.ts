export const selection = {
  'selection.invalid':
    '选择器“{selector}”无效。请使用 tier=web、tier!=db、tier in (web,api) 或 !legacy 这样的规则，并用逗号分隔。',
  'selection.image-or-tag': '镜像和镜像标签只能指定一个。',
  'selection.other-cluster': '未部署在集群 {cluster} 中。',
  'selection.job': '这是一个任务。',
  'selection.other-repository': '其镜像来自另一个仓库。',
  'selection.rolled-back': '其最近一次变更是回滚。',
  'selection.reverted': '其最近一次升级已被撤销。',
  'selection.not-upgraded': '这些应用最近一次升级没有改变它。',
  'selection.no-earlier-version': '没有更早的版本。',
} as const;
