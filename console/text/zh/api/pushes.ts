export const pushes = {
  'pushes.not-connected': '堆栈“{stack}”未关联 git 仓库。关联方法：shoal stack deploy {stack} --git URL',
  'pushes.no-branch':
    '仓库中没有分支“{branch}”。请推送该分支，或选择其他分支：shoal stack deploy {stack} --branch NAME',
  'pushes.no-default-branch':
    '仓库的默认分支没有提交。请推送一个提交，或选择分支：shoal stack deploy {stack} --branch NAME',
  'pushes.owner-changed':
    '堆栈“{stack}”的所有者已变更，因此不再部署推送。如果信任该仓库，请重新关联：shoal stack deploy {stack} --git URL',
  'pushes.superseded': '已被之后的推送（提交 {commit}）取代。',
  'pushes.not-waiting': '此推送未在等待确认。查看最新推送：shoal stack show {stack}',
  'pushes.plan-changed': '对“{stack}”的此次推送的计划已变更。请重新查看。',
  'pushes.wrong-signature': '签名错误，或堆栈“{stack}”没有 Webhook。请检查代码托管平台中的 URL 和密钥。',
  'pushes.secret-in-use': '堆栈“{stack}”使用此密钥读取其 git 仓库。请先更换其登录方式或断开关联。',
  'pushes.stack-in-use': '堆栈“{stack}”关联了 git 仓库。请先将其删除：shoal stack rm {stack}',
  'pushes.event-saved': '堆栈 {stack} 已关联 {url}',
  'pushes.event-disconnected': '已断开堆栈 {stack} 与其仓库的关联',
  'pushes.event-queued': '提交 {commit} 已加入堆栈 {stack} 的队列',
  'pushes.event-confirmed': '已确认对堆栈 {stack} 的推送 {id} 的计划',
  'pushes.event-unreadable': '堆栈 {stack} 无法获取新提交：{reason}',
  'pushes.pinned': '堆栈“{stack}”的 git 设置来自堆栈“{parent}”。请在那里修改。',
  'pushes.key-first': '部署密钥尚不存在。请先以 "deploy": false 保存设置，将返回的公钥添加到代码托管平台，然后再部署。',
  'pushes.mount-outside': '{path} 位于仓库之外。请挂载仓库中的路径或命名卷。',
  'pushes.login-used': '密钥“{name}”用于登录该仓库，推送的文件不能使用它。请改用其他密钥。',
  'pushes.directory-too-large': '加上 {path} 后，挂载的目录超过了 {size} 或 {count} 个文件。请改为将其复制到镜像中。',
  'pushes.dockerfile-unused':
    '未使用为 {services} 编辑的 Dockerfile，因为仓库有自己的 Dockerfile，或不单独构建该服务。',
  'pushes.image-gone': '镜像仓库中没有已构建的镜像 {image}。如果它已被删除，请重新部署堆栈。',
  'pushes.confirm': '尚未做任何更改。查看并确认计划：shoal stack deploy {stack}',
  'pushes.after-operation': '正在等待操作 {id} 结束。',
  'pushes.build-failed': '{services} 的构建 {id} 失败：{reason}',
  'pushes.local-files':
    '堆栈“{stack}”关联了 git 仓库，下一次推送会替换这些文件。请推送此更改，或先运行：shoal stack disconnect {stack}',
  'pushes.event-deployed': '已将提交 {commit} 部署到堆栈 {stack}',
  'pushes.event-not-deployed': '提交 {commit} 未部署到堆栈 {stack}：{reason}',
  'pushes.internal': '发生内部错误。请在 {host} 的 agent 日志中搜索 {id} 查看详情。',
  'pushes.operation-gone': '操作 {id} 的结果未知。重新部署该提交：shoal stack deploy {stack}',
};
