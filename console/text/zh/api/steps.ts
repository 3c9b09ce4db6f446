import type { steps as english } from '../../../../protocol/messages/steps.ts';

export const steps: Record<keyof typeof english, string> = {
  'steps.check': '检查 {name}',
  'steps.collect-garbage': '在 {name} 上回收垃圾',
  'steps.copy-data': '将数据复制到卷 {name}',
  'steps.copy-settings': '将计划和备用副本设置复制到卷 {name}',
  'steps.create-volume': '创建卷 {name}',
  'steps.delete-app': '删除应用 {name}',
  'steps.delete-temporary': '删除临时应用 {name}',
  'steps.delete-volume': '删除卷 {name}',
  'steps.load-dump': '加载上传的转储',
  'steps.pull-image': '在 {name} 上拉取镜像',
  'steps.retire-volume': '关闭卷 {name} 的计划和备用副本',
  'steps.run-on-hosts': '在第 {name} 台主机上运行',
  'steps.start': '启动 {name}',
  'steps.start-again': '使用旧数据启动 {name}',
  'steps.stop': '停止 {name}',
  'steps.verify-blobs': '在 {name} 上校验 blob',
};
