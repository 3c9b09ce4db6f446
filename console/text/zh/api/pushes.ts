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
  'pushes.group-in-use': '堆栈“{stack}”关联了 git 仓库。请先将其删除：shoal stack rm {stack}',
  'pushes.event-saved': '堆栈 {stack} 已关联 {url}',
  'pushes.event-disconnected': '已断开堆栈 {stack} 与其仓库的关联',
  'pushes.event-queued': '提交 {commit} 已加入堆栈 {stack} 的队列',
  'pushes.event-confirmed': '已确认对堆栈 {stack} 的推送 {id} 的计划',
  'pushes.event-unreadable': '堆栈 {stack} 无法获取新提交：{reason}',
};
