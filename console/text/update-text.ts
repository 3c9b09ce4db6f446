import { fill } from './messages.ts';
import { language } from './text.ts';

const texts = {
  title: { en: 'Upstream images', zh: '上游镜像' },
  none: { en: 'No app runs an image of an upstream registry', zh: '没有应用使用上游镜像仓库的镜像' },
  purpose: {
    en: 'Shoal tries a new image on a copy of the data, and deploys it only if it passes.',
    zh: 'Shoal 先在数据副本上试运行新镜像，只有通过后才会部署。',
  },
  app: { en: 'App', zh: '应用' },
  image: { en: 'Image', zh: '镜像' },
  newDigest: { en: 'New digest', zh: '新摘要' },
  seen: { en: 'First seen {time}', zh: '首次发现于 {time}' },
  'state.unknown': { en: 'Not known', zh: '未知' },
  'state.current': { en: 'Up to date', zh: '已是最新' },
  'state.pinned': { en: 'Pinned by digest', zh: '已按摘要固定' },
  'state.available': { en: 'Update available', zh: '有可用更新' },
  'state.waiting': { en: 'Update waiting', zh: '更新等待中' },
  'state.updating': { en: 'Updating', zh: '正在更新' },
  'state.skipped': { en: 'Skipped', zh: '已跳过' },
  'state.held': { en: 'Cannot be updated', zh: '无法更新' },
  lookUp: { en: 'Check for updates', zh: '检查更新' },
  lookUpHint: { en: 'Asks the registries for the digest of each tag.', zh: '向镜像仓库查询每个标签的摘要。' },
  update: { en: 'Update now', zh: '立即更新' },
  retry: { en: 'Try again', zh: '重试' },
  updateHint: {
    en: 'Shoal tries the new images in a temporary fork, takes a backup and deploys them. The minimum age and the window do not apply.',
    zh: 'Shoal 会在临时分叉中试运行新镜像，备份后再部署。最短发布时长和时间窗口不适用。',
  },
  force: { en: 'Deploy without a trial', zh: '不经试运行直接部署' },
  progress: { en: 'Show progress', zh: '查看进度' },
  automatic: { en: 'Automatic updates', zh: '自动更新' },
  on: { en: 'On', zh: '已启用' },
  off: { en: 'Off', zh: '已关闭' },
  byFiles: { en: 'As pull_policy in the Compose files says', zh: '由 Compose 文件中的 pull_policy 决定' },
  apps: { en: 'Only these apps (none selected means all)', zh: '仅限这些应用（不选表示全部）' },
  minAge: { en: 'Minimum age', zh: '最短发布时长' },
  minAgeHint: { en: 'It counts from when Shoal first saw the digest.', zh: '从 Shoal 首次发现该摘要时算起。' },
  window: { en: 'Time window', zh: '时间窗口' },
  always: { en: 'Any time', zh: '任何时间' },
  hasWindow: { en: 'Update only in a time window', zh: '仅在时间窗口内更新' },
  days: { en: 'Days (none selected means all)', zh: '日期（不选表示每天）' },
  from: { en: 'From', zh: '开始' },
  to: { en: 'Until', zh: '结束' },
  checks: { en: 'Check commands', zh: '检查命令' },
  command: { en: 'Shell command', zh: 'Shell 命令' },
  checksHint: {
    en: 'Each runs in the container of its app in the trial, and must exit with 0.',
    zh: '每条命令在试运行中对应应用的容器内运行，且必须以 0 退出。',
  },
  more: { en: 'Trial and lookups', zh: '试运行与查询' },
  healthyFor: { en: 'Must stay healthy for', zh: '须保持健康的时长' },
  interval: { en: 'Time between lookups', zh: '查询间隔' },
  lastLookup: { en: 'Last lookup', zh: '上次查询' },
  next: { en: 'Next update', zh: '下次更新' },
  reset: { en: 'Remove all these choices', zh: '移除所有这些设置' },
};

/** Works like `t`, for image updates, which are not part of the first load. */
export const updateText = (key: keyof typeof texts, values: Readonly<Record<string, string | number>> = {}): string =>
  fill(texts[key][language.value], values);
