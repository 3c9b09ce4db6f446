export const forges = {
  'forges.unavailable': '{host} 的 API 不可用：{reason}。请检查每台主机是否都能访问它。',
  'forges.rate-limited':
    '已达到 {host} 的速率限制，Shoal 正在等待。如果经常发生，请使用其他账号的令牌，或降低轮询频率。',
  'forges.invalid-response':
    '{url} 的响应不像代码托管平台的 API。请更正类型或地址：shoal stack forge NAME --type TYPE --forge-url URL',
  'forges.redirect': '代码托管平台重定向了 {request}。如果仓库已迁移，请为堆栈设置新的 URL。',
  'forges.refused': '代码托管平台以 HTTP {status} 拒绝了 {request}。其日志可能会说明原因。',
  'forges.denied':
    '代码托管平台以 HTTP {status} 拒绝了 {request}。请检查令牌是否有效且具有该权限，或改用其他令牌：shoal stack forge NAME --token-secret SECRET',
  'forges.unknown':
    '没有 GitHub、GitLab 或 Gitea 的 API 能显示 {url} 处的仓库。请检查令牌和地址：shoal stack forge NAME',
  'forges.no-token':
    '提交状态和添加 Webhook 需要 API 令牌。请将其保存为密钥，然后运行：shoal stack forge {stack} --token-secret SECRET',
  'forges.event-set': '已更改堆栈“{stack}”的代码托管平台设置。',
  'forges.secret-in-use': '堆栈“{stack}”使用此密钥调用代码托管平台。请先运行：shoal stack forge {stack} --reset',
  'forges.deploying': '正在构建和部署。',
  'forges.deployed': '堆栈“{stack}”的部署 {number} 已成功。',
  'forges.deployed-with-warnings': '部署成功，有 {count} 条警告。查看：shoal stack show {stack}',
  'forges.preview-ready': '预览地址：{url}',
  'forges.waiting': '正在等待成员确认计划。参见：shoal stack show {stack}',
  'forges.build-failed': '{services} 的构建失败。参见：shoal stack show {stack}',
  'forges.deploy-failed': '部署失败。参见：shoal stack show {stack}',
  'forges.cancelled': '未部署：已被更新的提交取代，或不再为其提供预览。',
};
