import { language } from './text.ts';

const en = {
  pause: 'Pause',
  resume: 'Resume',
  waiting: 'Waiting',
  downloading: 'Downloading',
  restarting: 'Restarting the agent',
  done: 'Upgraded',
  failed: 'Failed',
  skipped: 'Skipped',
  pauseDescription: 'A host that is restarting finishes first.',
  resumeDescription: 'A host that failed is tried again.',
  cancelDescription: 'A host that is restarting finishes first. Upgraded hosts keep the new release.',
  releases: 'Shoal releases',
  release: 'Release',
  archive: 'Archive',
  toUpload: 'To upload a release, run:',
  upgrade: 'Upgrade mesh',
  upgradeDescription:
    'Agents restart one at a time, and containers keep running. If a host fails, it is rolled back and the upgrade pauses.',
};

const zh: typeof en = {
  pause: '暂停',
  resume: '继续',
  waiting: '等待中',
  downloading: '下载中',
  restarting: '正在重启代理',
  done: '已升级',
  failed: '失败',
  skipped: '已跳过',
  pauseDescription: '正在重启的主机会先完成升级。',
  resumeDescription: '将重试失败的主机。',
  cancelDescription: '正在重启的主机会先完成升级。已升级的主机保留新发行版。',
  releases: 'Shoal 发行版',
  release: '发行版',
  archive: '归档',
  toUpload: '要上传发行版，请运行：',
  upgrade: '升级网格',
  upgradeDescription: '代理逐个重启，容器保持运行。如有主机失败，该主机将回滚，升级随即暂停。',
};

/** Works like `t`, for mesh upgrades, which are not part of the first load. */
export const upgradeText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
