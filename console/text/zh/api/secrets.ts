export const secrets = {
  'secrets.not-found': '密钥“{secret}”不存在。',
  'secrets.field-unknown': '密钥“{secret}”不存在。请先创建：shoal secret set {secret}',
  'secrets.one-value': 'value、valueBase64 和 fromVersion 必须且只能指定一个。',
  'secrets.empty': '值为空。请检查提供该值的命令或文件。',
  'secrets.too-large': '密钥最多 {max} 字节。更大的数据请使用配置文件或卷。',
  'secrets.too-many': '每个堆栈最多 {max} 个密钥。请删除不再使用的密钥。',
  'secrets.version-not-found': '密钥“{secret}”没有版本 {version}。可选版本：{versions}。',
  'secrets.in-use': '密钥“{secret}”正被 {count} 个应用使用：{apps}。请先部署不使用该密钥的版本，或删除这些应用。',
  'secrets.stack-not-empty': '堆栈“{stack}”仍有 {count} 个密钥：{secrets}。',
  'secrets.unavailable': '密钥“{secret}”不存在，或尚未同步到此主机。请创建：shoal secret set {secret}',
  'secrets.used-as-variable':
    '值必须是不含 NUL 字节的 UTF-8 文本，因为“{secret}”被 {count} 个应用用作环境变量：{apps}。请对值进行编码（例如 base64），或先重新部署这些应用，将其挂载为文件。',
  'secrets.not-text': '它不是不含 NUL 字节的 UTF-8 文本，不能用作变量 {variable}。请将其挂载为文件。',
  'secrets.failed': '无法提供密钥“{secret}”：{reason}',
  'secrets.not-in-memory':
    '{directory} 不在 tmpfs 上，而密钥绝不写入磁盘。请将 SHOAL_SECRETS_DIR 设为 tmpfs 上的目录。',
  'secrets.not-private': '其他用户可以访问 {directory}。请将其所有者设为 agent 的用户，并将权限设为 0700。',
  'secrets.event-set': '设置密钥 {secret}',
  'secrets.event-reverted': '将密钥 {secret} 设为版本 {version} 的值',
  'secrets.event-deleted': '删除密钥 {secret}',
  'secrets.event-restored': '已恢复被删除的密钥 {secret}，因为 {apps} 正在使用它',
};
