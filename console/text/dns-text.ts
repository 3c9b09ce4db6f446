import { language } from './text.ts';

const texts = {
  nameServers: { en: 'Name servers', zh: '名称服务器' },
  nameServersHint: {
    en: 'Choose at least two, or none to let Shoal choose up to three. It then keeps them, and replaces a removed host when you save again.',
    zh: '请至少选择两台；不选则由 Shoal 选择最多三台。之后会保留它们，并在您再次保存时替换已移除的主机。',
  },
  serverName: { en: 'Name of {name} in DNS', zh: '{name} 在 DNS 中的名称' },
  check: { en: 'Check', zh: '检查' },
  checkNow: { en: 'Check now', zh: '立即检查' },
  checkHint: {
    en: 'If the mesh serves this DNS zone, it asks the servers of the parent zone and each name server. For a provider, it shows the result of the last update.',
    zh: '如果此 DNS 区域由网格托管，将查询父区域的服务器和每台名称服务器。对于服务商，则显示上次更新的结果。',
  },
  lost: {
    en: 'This host is a name server of {name}. Afterwards, edit the DNS zone under Network > Domains, and update the records at your registrar.',
    zh: '此主机是 {name} 的名称服务器。之后请在“网络 > 域名”中编辑该 DNS 区域，并更新注册商处的记录。',
  },
};

/** Works like `t`, for the DNS zones, which are not part of the first load. */
export const dnsText = (key: keyof typeof texts, name = ''): string =>
  texts[key][language.value].replace('{name}', name);
