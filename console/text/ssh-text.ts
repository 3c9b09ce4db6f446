import { language } from './text.ts';

const en = {
  keys: 'SSH keys',
  noKeys: 'No SSH keys',
  add: 'Add SSH key',
  publicKey: 'Public key',
  publicKeyHint: 'Paste the contents of a file such as ~/.ssh/id_ed25519.pub.',
  privateKey: 'This is a private key. Paste the .pub file instead.',
  nameHint: "Default: the key's comment.",
  fingerprint: 'Fingerprint',
  revokeDescription: 'The key stops working, and its connections are closed.',
  server: 'SSH into containers',
  command: 'Command',
  hostKey: 'Host key fingerprint',
  rotate: 'Replace host key',
  rotateDescription: 'SSH clients cannot connect until they update known_hosts.',
};

const zh: typeof en = {
  keys: 'SSH 密钥',
  noKeys: '没有 SSH 密钥',
  add: '添加 SSH 密钥',
  publicKey: '公钥',
  publicKeyHint: '请粘贴 ~/.ssh/id_ed25519.pub 等文件的内容。',
  privateKey: '这是私钥。请改为粘贴 .pub 文件。',
  nameHint: '默认使用密钥的注释。',
  fingerprint: '指纹',
  revokeDescription: '该密钥将失效，其连接会被关闭。',
  server: '通过 SSH 进入容器',
  command: '命令',
  hostKey: '主机密钥指纹',
  rotate: '更换主机密钥',
  rotateDescription: '在更新 known_hosts 之前，SSH 客户端将无法连接。',
};

/** Works like `t`, for the SSH panels, which are not part of the first load. */
export const sshText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
