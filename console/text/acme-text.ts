import { language } from './text.ts';

const texts = {
  ca: { en: 'CA of the ACME server', zh: 'ACME 服务器的 CA' },
  caHint: { en: 'In PEM. Only for a private ACME server', zh: 'PEM 格式，仅私有 ACME 服务器需要' },
  caKept: {
    en: 'The saved CA is kept until you replace it or change the directory',
    zh: '已保存的 CA 会保留，直到您替换它或更改目录 URL',
  },
  description: {
    en: 'Gets and renews certificates for public names, from Let’s Encrypt or another ACME server. Each name must reach an ingress host on port 80, or be in one of the mesh’s DNS zones. Wildcards need a DNS zone.',
    zh: '从 Let’s Encrypt 或其他 ACME 服务器为公网域名申请并续期证书。每个域名都必须能通过 80 端口访问到入口主机，或位于网格的某个 DNS 区域中。通配符证书需要 DNS 区域。',
  },
  directory: { en: 'Directory URL', zh: '目录 URL' },
  directoryError: { en: 'Enter an https URL', zh: '请输入 https URL' },
  disable: { en: 'Disable ACME', zh: '停用 ACME' },
  disableDescription: {
    en: 'Existing certificates are served until they expire, but are not renewed.',
    zh: '现有证书会继续使用到过期，但不再续期。',
  },
  disabled: { en: 'disabled', zh: '已停用' },
  edit: { en: 'ACME settings', zh: 'ACME 设置' },
  email: { en: 'Email address', zh: '电子邮箱' },
  enable: { en: 'Enable ACME', zh: '启用 ACME' },
  enabled: { en: 'enabled', zh: '已启用' },
  terms: {
    en: 'By enabling ACME, you accept the provider’s terms of service. Failed orders are retried immediately.',
    zh: '启用 ACME 即表示您接受提供方的服务条款。失败的申请会立即重试。',
  },
};

/** Works like `t`, for the messages of the ACME settings. */
export const acmeText = (key: keyof typeof texts): string => texts[key][language.value];
