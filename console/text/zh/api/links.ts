export const links = {
  'links.event-linked': '数据库 {database} 已关联到 {target}，变量为 {env}',
  'links.event-failed': '数据库 {database} 未能关联到 {target}：{reason}',
  'links.event-unlinked': '数据库 {database} 已与 {target} 取消关联（{env}）',
  'links.other-team':
    '数据库 {database} 和堆栈“{stack}”属于不同的团队。请在该堆栈中创建数据库，或转移其中一个堆栈：shoal stack transfer',
  'links.outside-preview': '预览不与其他堆栈共用数据库。请将数据库关联到其父堆栈，每个预览都会得到一个空数据库。',
  'links.database-removed':
    '数据库 {database} 已被移除，只保留了数据。重新启动：shoal db create {database} --engine ENGINE',
  'links.target-is-database': '{target} 是数据库。请关联到应用或堆栈。',
  'links.too-many': '一个堆栈最多可以有 {max} 个关联。请删除一个：shoal db unlink',
  'links.variable-taken':
    '{target} 的 {env} 已经来自数据库 {database}。请用 shoal db link --env NAME 选择其他变量，或删除该关联：shoal db unlink {database} {target}',
  'links.has-own-value':
    '{env} 在 {apps} 中已有值。请用 shoal db link --env NAME 选择其他变量，或让关联替换该值：shoal db link --replace',
  'links.not-found': '数据库 {database} 与 {target} 之间没有这样的关联。查看其关联：shoal db show {database}',
  'links.database-linked':
    '数据库 {database} 已关联到 {targets}。请先删除每个关联，例如：shoal db unlink {database} {target}',
  'links.stack-linked': '堆栈“{stack}”已关联数据库。请先删除关联：shoal db unlink {database} {target}',
  'links.blocks-transfer':
    '数据库 {database} 已关联到 {target}，而关联不能跨团队。请先删除它：shoal db unlink {database} {target}',
  'links.set-by-link':
    '{env} 来自关联的数据库 {database}，因此不会使用此值。请去掉它，或运行：shoal db unlink {database} {target}',
  'links.unavailable':
    '{env} 来自数据库 {database}，但它已不存在或不再属于此团队。请删除关联：shoal db unlink {database} {target}',
  'links.not-deployed': '{target} 尚未部署任何内容。首次部署时即会获得 {env}。',
  'links.not-restarted': '正在运行的容器在重启之前会保留原有变量。',
  'links.deploy-again':
    '{stack} 的文件使用了变量 {env}。要让这些位置也获得连接字符串，请运行：shoal stack deploy {stack}',
  'links.release-command-not-run': '关联不会运行发布命令。如果数据库需要迁移，请部署 {names} 的新提交或新镜像。',
  'links.now-empty': '没有该关联，{apps} 中由 {env} 构成的值将为空。',
  'links.variable-hidden':
    '{names} 已保存的值不会被使用，因为关联的数据库设置了该变量；请从 env 文件中删除它，或运行：shoal stack deploy {stack} --unset NAME',
  'links.value-replaced':
    '“{name}”的 {env} 来自关联的数据库 {database}，因此不会使用它自己的值；请删除该值，或取消关联数据库。',
  'links.only-in-environment':
    '{env} 来自关联的数据库，因此只能用在服务的 environment 中。在命令中，请让 shell 读取它：sh -c \'COMMAND "$$NAME"\'',
  'links.not-linked':
    '“{name}”使用了 {env}，但没有数据库以该名称与它关联；关联方法：shoal db link STACK/DATABASE {stack}/{name} --env {env}',
  'links.not-promoted':
    '“{from}”的 {names} 来自关联的数据库，而晋级不会复制关联；关联数据库：shoal db link STACK/DATABASE {stack}',
  'links.name-of-database':
    '“{name}”属于数据库 {database}，堆栈不会更改它。请在 Compose 文件中改名。要使用该数据库，请运行：shoal db link {database} {stack}',
  'links.preview-database-failed':
    '此预览的数据库 {database} 未能启动。推送新的提交会重试。查看原因：shoal op show {id}',
};
