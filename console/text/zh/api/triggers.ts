export const triggers = {
  'triggers.invalid-payload': '请求内容不是有效的 JSON。请将 Webhook 的内容类型设为 application/json。',
  'triggers.wrong-signature':
    '签名错误，或 Webhook 已停用。请将代码托管平台中的 URL 和密钥与以下命令的输出进行比较：shoal stack webhook NAME',
  'triggers.too-many-deliveries': '等待仓库响应的投递过多。请稍后重新发送。',
  'triggers.not-a-push': '签名有效。该事件不是推送。',
  'triggers.other-ref': '此次推送属于其他分支或标签。',
  'triggers.ref-deleted': '该分支或标签已被删除、不是默认分支，或属于其他仓库。',
  'triggers.already-built': '最新的提交已有构建，或更新的标签已有构建。',
  'triggers.too-many-refs': '轮询最多支持 {max} 个匹配的分支和标签。请缩小匹配范围，或关闭轮询并使用 Webhook。',
  'triggers.no-matching-ref': '仓库中没有分支或标签“{refs}”。请推送它，或改为跟踪其他分支或标签。',
  'triggers.no-default-branch': '仓库的默认分支没有提交。请推送一个提交，或改为跟踪其他分支。',
  'triggers.one-line':
    '堆栈只能跟踪一条提交线。请指定一个不含“*”的分支，或一个标签模式。如需构建多个分支，请使用：shoal build set',
  'triggers.rollout-cancelled': '发布已取消。',
  'triggers.deploy-turned-off': '该构建定义不再部署到此应用。',
  'triggers.no-deployment':
    '应用“{app}”没有可更新的部署。请先使用镜像 {image} 部署一次。如果它运行在多个集群中，请在构建定义中设置 deploy.cluster。',
  'triggers.older-commit': '较新的构建（提交 {commit}）优先。如需回退，请回滚应用或手动部署此镜像。',
  'triggers.stack-keeps-image': '应用“{name}”保留来自构建定义的镜像 {image}；如需替换，请修改文件中的镜像。',
  'triggers.stack-replaces-image': '文件中的镜像将替换应用“{name}”来自构建定义的镜像 {image}。',
  'triggers.event-set': '已为 {definition} 生成 Webhook 密钥',
  'triggers.event-deleted': '已停用 {definition} 的 Webhook',
  'triggers.event-delivered': '已收到 {definition} 的 Webhook',
  'triggers.event-failed': '{definition} 无法获取新提交：{reason}',
  'triggers.event-deploy-failed': '无法部署 {definition} 的构建 {number}：{reason}',
  'triggers.same-image': '应用已在使用此镜像，因此没有重启任何容器。',
  'triggers.app-deleted':
    '该应用已被删除。请将其从构建定义中移除，或使用以下命令重新创建：shoal build run {definition}',
};
