import type { shares as english } from '../../../../protocol/messages/shares.ts';

export const shares: Record<keyof typeof english, string> = {
  'shares.exceeded':
    '{holder} 在共享限额“{limit}”中还需要 {amount}，但已使用 {used}，其份额为 {share}。总容量为 {capacity}，其他使用者已用 {others}。{advice}要查看谁在使用该限额，请运行 `shoal team shared-limits`。',
  'shares.team': '团队 {name}',
  'shares.user': '用户 {name}',
  'shares.delete-versions': '请删除不再使用的应用、密钥或带有大型配置文件的版本。',
  'shares.delete-images': '请删除不再使用的镜像或版本。',
  'shares.delete-apps': '请删除不再使用的应用。',
  'shares.delete-jobs': '请删除不再使用的任务，或缩短其历史记录。',
  'shares.delete-some': '请删除不再需要的项。',
  'shares.wait-for-deletions': '已删除的记录最多计入 2 小时，请稍后重试。',
  'shares.wait-for-requests': '请在先前的操作结束后重试。',
  'shares.wait-for-history': '请求至少计入 1 小时，请减少请求并稍后重试。',
};
