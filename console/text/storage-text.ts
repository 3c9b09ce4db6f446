import { fill } from './messages.ts';
import { language } from './text.ts';

const en = {
  bucket: 'Objects in the bucket',
  forget: 'Forget previous buckets',
  forgetDescription:
    'Use this only for a bucket that is gone. Images that only a previous bucket has can then no longer be pulled.',
  verify: 'Verify objects',
  verifyDescription: 'Reads every object and compares it with its digest. Your provider may bill the traffic.',
  location: 'Location',
  stored: 'Stored',
  backlog: 'Waiting for upload',
  total: '{count} blobs, {size}',
  previous: 'Keep {location}: {total} left to copy',
  corrupt: 'Corrupt',
  missing: 'Missing',
  inBucket: 'In the bucket',
  replication: 'Replication',
  replicationOff: 'This repository is not copied to another registry.',
  setTarget: 'Set target',
  setTargetHint: 'All tags are copied now and after every push. The login is checked first.',
  stop: 'Stop',
  stopDescription: 'The login is deleted. The target keeps its images.',
  target: 'Target',
  username: 'User name',
  password: 'Password or token',
  state: 'State',
  synced: 'Synced',
  copying: 'Copying',
  failing: 'Failing',
  copiedTags: 'Copied tags',
  lastCopy: 'Last copy',
};

const zh: typeof en = {
  bucket: '存储桶中的对象',
  forget: '丢弃以前的存储桶',
  forgetDescription: '仅用于已不存在的存储桶。之后将无法拉取只存在于以前的存储桶中的镜像。',
  verify: '校验对象',
  verifyDescription: '读取每个对象并与其摘要比对。服务商可能对流量计费。',
  location: '位置',
  stored: '已存储',
  backlog: '等待上传',
  total: '{count} 个 blob，{size}',
  previous: '请保留 {location}：还有 {total} 待复制',
  corrupt: '已损坏',
  missing: '已丢失',
  inBucket: '在存储桶中',
  replication: '复制',
  replicationOff: '此仓库不会复制到其他镜像仓库。',
  setTarget: '设置目标',
  setTargetHint: '所有标签会立即复制，并在每次推送后复制。会先检查登录凭据。',
  stop: '停止',
  stopDescription: '登录凭据会被删除。目标会保留其镜像。',
  target: '目标',
  username: '用户名',
  password: '密码或令牌',
  state: '状态',
  synced: '已同步',
  copying: '复制中',
  failing: '失败',
  copiedTags: '已复制的标签',
  lastCopy: '上次复制',
};

/** Works like `t`, for the image bucket and replication, which are not part of the first load. */
export const storageText = (key: keyof typeof en, values: Readonly<Record<string, string | number>> = {}): string =>
  fill({ en, zh }[language.value][key], values);
