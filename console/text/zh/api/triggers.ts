export const triggers = {
  'triggers.invalid-payload': '请求内容不是有效的 JSON。请将 Webhook 的内容类型设为 application/json。',
  'triggers.wrong-signature':
    '签名错误，或“{definition}”没有 Webhook。请检查代码托管平台中的 URL 和密钥。参见：shoal build webhook {definition}',
  'triggers.too-many-deliveries': '等待仓库响应的投递过多。请稍后重新发送。',
  'triggers.not-a-push': '签名有效。该事件不是推送。',
  'triggers.other-ref': '此次推送属于其他分支或标签。',
  'triggers.ref-deleted': '该分支或标签已被删除，或属于其他仓库。',
  'triggers.already-built': '最新的提交已有构建。',
  'triggers.too-many-refs': '轮询最多支持 {max} 个匹配的分支和标签。请缩小匹配范围，或使用 Webhook。',
  'triggers.no-matching-ref': '仓库中没有匹配的分支或标签。如果它已被删除或重命名，请更新构建定义。',
  'triggers.rollout-cancelled': '发布已取消。',
  'triggers.deploy-turned-off': '该构建定义不再部署到此应用。',
  'triggers.no-deployment':
    '应用“{app}”没有可更新的部署。请先使用镜像 {image} 部署一次。如果它运行在多个集群中，请在构建定义中设置 deploy.cluster。',
  'triggers.older-commit': '较新的构建（提交 {commit}）优先。如需回退，请回滚应用或手动部署此镜像。',
  'triggers.stack-keeps-image': '应用“{name}”保留来自构建定义的镜像 {image}。如需替换，请修改文件中的镜像。',
  'triggers.stack-replaces-image': '文件中的镜像将替换应用“{name}”来自构建定义的镜像 {image}。',
  'triggers.event-set': '已为 {definition} 生成 Webhook 密钥',
  'triggers.event-deleted': '已停用 {definition} 的 Webhook',
  'triggers.event-delivered': '已收到 {definition} 的 Webhook',
  'triggers.event-failed': '无法启动 {definition} 的构建：{reason}',
  'triggers.event-deploy-failed': '无法部署 {definition} 的构建 {number}：{reason}',
  'triggers.same-image': '应用已在使用此镜像，因此没有重启任何容器。',
  'triggers.app-deleted':
    '该应用已被删除。请将其从构建定义中移除，或使用以下命令重新创建：shoal build run {definition}',
};
