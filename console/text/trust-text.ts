import { language } from './text.ts';

const en = {
  key: 'Mesh key',
  keyDescription: 'Encrypts secrets and private keys in the catalog.',
  rotate: 'Rotate key',
  rotateDescription:
    'Evicted hosts never receive the new key. Offline hosts receive it when they return. No container restarts.',
  suggested: 'An evicted host knows this key. Rotate it, then replace the CA.',
  rotatedAt: 'Last rotation',
  never: 'Never',
  pendingRecords: 'Records to re-encrypt',
  pendingHosts: 'Hosts without the key',
  https: 'HTTPS',
  fingerprint: 'CA fingerprint',
  replace: 'Replace CA',
  replaceDescription:
    'Browsers, including this one, the CLI and Docker cannot connect until they trust the new CA. The ACME account key is replaced too.',
};

const zh: typeof en = {
  key: '网格密钥',
  keyDescription: '用于加密目录中的密钥和私钥。',
  rotate: '轮换密钥',
  rotateDescription: '被驱逐的主机永远不会收到新密钥。离线主机会在恢复后收到。容器不会重启。',
  suggested: '被驱逐的主机知道此密钥。请先轮换密钥，再更换 CA。',
  rotatedAt: '上次轮换',
  never: '从未',
  pendingRecords: '待重新加密的记录',
  pendingHosts: '尚无密钥的主机',
  https: 'HTTPS',
  fingerprint: 'CA 指纹',
  replace: '更换 CA',
  replaceDescription:
    '在信任新的 CA 之前，浏览器（包括当前浏览器）、CLI 和 Docker 都无法连接。ACME 账户密钥也会一并更换。',
};

/** Works like `t`, for the mesh key and HTTPS panels, which are not part of the first load. */
export const trustText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
