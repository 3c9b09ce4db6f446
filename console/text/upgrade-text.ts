import { language } from './text.ts';

const en = {
  pause: 'Pause',
  resume: 'Resume',
  pauseDescription: 'A host that is restarting finishes first.',
  resumeDescription: 'A host that failed is tried again.',
  releases: 'Shoal releases',
  release: 'Release',
  archive: 'Archive',
  signature: 'Signature',
  verified: 'Verified',
  unverified: 'Not verified',
  noKey: 'No release key is pinned, so Shoal cannot verify who built a release.',
  allowUnverified: 'Accept a release that the pinned key has not signed',
  allowDowngrade: 'Accept an older version',
  none: 'No releases uploaded',
  toUpload: 'To upload a release, run:',
  upgrade: 'Upgrade mesh',
  upgradeDescription:
    'Agents restart one at a time, and containers keep running. If a host fails, it is rolled back and the upgrade pauses.',
};

const zh: typeof en = {
  pause: '暂停',
  resume: '继续',
  pauseDescription: '正在重启的主机会先完成升级。',
  resumeDescription: '将重试失败的主机。',
  releases: 'Shoal 发行版',
  release: '发行版',
  archive: '归档',
  signature: '签名',
  verified: '已验证',
  unverified: '未验证',
  noKey: '未固定发行密钥，Shoal 无法验证发行版的来源。',
  allowUnverified: '接受未经固定密钥签名的发行版',
  allowDowngrade: '接受较旧的版本',
  none: '还没有上传发行版',
  toUpload: '要上传发行版，请运行：',
  upgrade: '升级网格',
  upgradeDescription: '代理逐个重启，容器保持运行。如有主机失败，该主机将回滚，升级随即暂停。',
};

/** Works like `t`, for mesh upgrades, which are not part of the first load. */
export const upgradeText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
