export const previews = {
  'previews.no-domain':
    '预览使用网格的域名，但网格尚未设置域名。网格管理员可以这样设置：shoal setting set ingress --domain DOMAIN',
  'previews.no-grants': '此设置需要“{privilege}”授权，而预览没有任何授权。请删除该设置，或让它取决于变量。',
  'previews.no-ports': '预览不能发布端口，因为路由策略无法保护端口。请使用 HTTP 路由。',
  'previews.outside': '预览不能使用其自身堆栈之外的“{name}”。请删除该设置。',
  'previews.own-names': '预览只能使用 {host} 和 NAME-{host} 这些名称。请使用其中之一。',
  'previews.managed-stack': '该堆栈是一个预览，由其父堆栈管理。要移除它，请关闭拉取请求或运行：shoal stack rm NAME',
  'previews.own-copy': '预览不与其他堆栈共享任何资源，因此会得到一个新的空“{name}”。',
  'previews.route-left-out': '已省略路由 {route}，因为预览只有指向自身应用的 HTTP 路由。',
  'previews.ports-left-out': '“{name}”的端口不会发布，因为预览只能通过 HTTP 路由访问。',
  'previews.no-route': '此预览没有 URL，因为没有应用具有 HTTP 路由；请在 x-shoal.routes 下添加。',
  'previews.parent-has-no-route': '预览的访问策略来自“{parent}”的路由；在该堆栈拥有路由之前，预览会拒绝所有请求。',
  'previews.no-build-secrets':
    '预览的构建不会获得任何密钥，因此缺少 {names}；如果拉取请求没有修改构建的输入，则使用父堆栈的镜像。',
  'previews.secret-missing':
    '预览不会获得“{parent}”的密钥“{name}”。请为预览单独设置：shoal stack preview set {parent} --env {name}=VALUE',
  'previews.is-a-preview': '堆栈“{stack}”是一个预览。请使用其父堆栈“{parent}”。',
  'previews.turned-off': '预览未开启。开启方法：shoal stack preview set {stack} --enable',
  'previews.no-variable': '预览没有变量“{name}”。请检查拼写。',
  'previews.too-many-variables': '预览最多可以有 {max} 个变量，其值总共约 32 KiB。请删除一些。',
  'previews.no-pull-request':
    'Shoal 未发现指向“{stack}”分支的未关闭拉取请求 #{number}。如果它是新建的，请先运行：shoal stack preview set {stack}',
  'previews.other-commit':
    '拉取请求 #{number} 已知的最新提交是 {commit}。请审查并批准该提交，或查找更新的提交：shoal stack preview set {stack}',
  'previews.too-many-approved': '已批准且未关闭的拉取请求过多。请关闭其中一些。',
  'previews.needs-approval':
    '成员需先审查此提交，然后运行：shoal stack preview approve {stack} {number} --commit {commit}',
  'previews.limit-reached': '已达到 {max} 个预览的上限。其他预览被移除后，此预览才会启动。',
  'previews.removed': '预览已过期或已被移除。下一次推送会重新创建它。',
  'previews.no-deploy': '“{stack}”首次成功部署后，预览才会启动。',
  'previews.partial': '仅列出最近更新的 {max} 个拉取请求和 {forks} 个未批准的复刻。仍可按编号批准其他拉取请求。',
  'previews.copy-needs-admin': '只有团队管理员才能让预览使用堆栈数据的副本。请联系团队管理员开启。',
  'previews.no-workers': '此预览含有父堆栈数据的副本，因此 {name} 不会在工作主机上运行。',
  'previews.fork-has-no-data': '来自复刻仓库的拉取请求永远不会获得堆栈数据的副本。',
  'previews.copy-failed': '无法复制数据。下次推送时会重试。查看原因：shoal op show {id}',
  'previews.copy-refused': '无法复制数据。查看原因：shoal stack fork {stack} NAME --allow-missing --dry-run',
  'previews.event-set': '已更改堆栈“{stack}”的预览设置。',
  'previews.event-refresh': '正在重新读取堆栈“{stack}”的拉取请求。',
  'previews.event-approved': '已批准拉取请求 #{number} 的提交 {commit}。',
  'previews.event-created': '已为拉取请求 #{number} 创建堆栈“{stack}”的预览。',
  'previews.event-removed': '已移除预览“{stack}”。',
};
